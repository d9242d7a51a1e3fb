import { viewOf } from '@web/src/interop/bytes';
import { Copy } from './copy';
import { FrameType } from './friends_generated';
import { Hosting, SOLO_FILE, type Inheritance, type RoomDevice } from './hosting';
import { descends, HEAD_BYTES, isHosting, Peers, type Peer } from './peers';
import type { Files, HostState, Meeting, MeetingListener, Pipe, PipeListener } from './types';
import { countBackers } from './witnesses';

// These count from the moment at which a guest has lost the host.
/** The successor stops waiting for all witnesses to lose the host too, and settles for half of them. */
const MAJORITY_MS = 4_000;
/** A guest stops waiting for the successor that it knows of, and follows the host that most others follow. */
const ANY_HOST_MS = 6_000;
/** A device that has the room's files asks its player whether to go on alone. */
const ALONE_MS = 7_000;
const LOST_MS = 60_000;

/**
 * The successor may claim the room on a guest's word that the host is lost. So for this long after it hears the host
 * again, that guest still backs and follows the successor, and does not become a successor itself.
 */
const DOUBT_MS = 2_000;
/** The links of a device that has slept may need this long to open again. */
const WAKING_MS = 10_000;
/** If no voter has a copy of the room after this long, the majority starts a new game. */
const VOTE_MS_MAX = 15_000;

export interface RoomSetup extends RoomDevice {
  meeting: Pick<Meeting, 'send'>;
  /** Whether this device creates the room. */
  isNew: boolean;
  /** What a new room starts from, or else what this device has kept from its time as the host. */
  files?: Files;
  onChange(state: HostState): void;
  /** This device's server has failed. The room goes on if it has a successor. */
  onFailed(error: Error): void;
}

/**
 * One device's part in a room among friends: it follows a host, or is the host. It does no I/O. Devices send each other
 * only their status, never an order, and each decides for itself. See docs/internals/hosts.md.
 */
export class FriendsRoom implements MeetingListener {
  state: HostState = { phase: 'searching', host: null, successor: null, votes: [], votesNeeded: 1 };
  readonly #setup: RoomSetup;
  readonly #peers: Peers;
  #hosting: Hosting | null = null;
  #host: string | null = null;
  #successor: string | null = null;
  /** The successor of the current epoch, even if the host has given up on it since. */
  #heir: string | null = null;
  #epochs: number[] = [];
  /** The players whom the game has admitted, as the host has last said. */
  #players: Peer['players'] = [];
  #witnesses: Peer['witnesses'] = [];
  /** Who may leave the current epoch without the other: its host or its heir. */
  #backs: string | null = null;
  #copy: Copy | null = null;
  /** The room as this device last hosted it. If it had a successor, only its player can decide to go on. */
  #kept: Inheritance | null = null;
  #connection: { number: number; listener: PipeListener } | null = null;
  #connections = 0;
  #against: string | null = null;
  #isAvailable = true;
  #hasFailed = false;
  #hasLeft = false;
  #tickedMs: number;
  /** The last times at which it had a host, had none, and was not part of a majority against the host. */
  #heardMs = 0;
  #unheardMs = -Infinity;
  #undecidedMs = 0;

  constructor(setup: RoomSetup) {
    [this.#setup, this.#peers, this.#tickedMs] = [setup, new Peers(setup.meeting), setup.now()];
    if (setup.isNew) this.#beginHosting(unrelated(setup.files)).goSolo();
    else if (setup.files?.size) this.#kept = unrelated(setup.files);
    this.state = this.#announce();
  }

  /** Call it about ten times a second, also in a hidden tab. */
  tick(): void {
    if (this.#hasLeft) return;
    const nowMs = this.#setup.now();
    this.#peers.tick(nowMs - this.#tickedMs);
    this.#tickedMs = nowMs;
    this.#update();
  }

  /** Connects this device's player to the host. Null while there is none. */
  connect(listener: PipeListener): Pipe | null {
    const [host, number] = [this.#host!, ++this.#connections];
    if (this.#hasLeft || !(this.#hosting || (this.#hearsHost && this.#peers.isLinked(host)))) return null;
    this.#connection = { number, listener };
    const isOpen = () => this.#connection?.number === number;
    const pipe =
      this.#hosting?.server.connect(this.#setup.self, {
        message: (bytes, isDatagram) => isOpen() && listener.message(bytes, isDatagram),
        closed: () => isOpen() && this.#dropConnection(),
      }) ?? this.#dial(host, number);
    return {
      send: (bytes, isDatagram) => isOpen() && pipe.send(bytes, isDatagram),
      close: () => {
        if (!isOpen()) return;
        this.#connection = null;
        pipe.close();
      },
    };
  }

  /** Votes for another host, or takes that back. */
  vote(isWanted: boolean): void {
    if (!this.#hosting) this.#against = isWanted ? this.#host : null;
    this.#update();
  }

  /** Goes on as a separate room. It does nothing outside the phase `alone`. */
  continueAlone(): void {
    if (this.state.phase !== 'alone' || this.#hasLeft) return;
    (this.#hosting ?? this.#beginHosting(this.#currentCopy ?? this.#kept!)).goSolo();
    this.#update();
  }

  /** An unavailable device is no successor, and as the host it hands over as soon as it has one. */
  setAvailable(isAvailable: boolean): void {
    this.#isAvailable = isAvailable;
    if (!isAvailable) this.#copy = null;
    this.#update();
  }

  /** Tells the others, so that they need not wait for its silence. */
  leave(): void {
    this.#endHosting();
    this.#hasLeft = true;
    this.#peers.announce({ epochs: this.#epochs });
  }

  linked(peer: string): void {
    this.#peers.linked(peer);
  }

  unlinked(peer: string): void {
    this.#peers.unlinked(peer);
    this.#hosting?.disconnect(peer);
    if (peer === this.#host) this.#dropConnection();
    this.#update();
  }

  message(peer: string, frame: Uint8Array, isDatagram: boolean): void {
    if (frame.length < HEAD_BYTES || this.#hasLeft) return;
    const [type, number, payload] = [frame[0]!, viewOf(frame).getUint32(1, true), frame.slice(HEAD_BYTES)];
    if (type === FrameType.Heartbeat) this.#peers.onHeartbeat(peer, number);
    else if (type === FrameType.Status) this.#peers.onStatus(peer, number, payload);
    else if (this.#hosting) this.#hosting.receive(peer, type, number, payload, isDatagram);
    else if (peer === this.#host) this.#receiveFromHost(type, number, payload, isDatagram);
    // Guests must learn of a new epoch before they get an answer in it.
    if (type === FrameType.Status || (this.#hosting && this.#hosting.epochs !== this.#epochs)) this.#update();
  }

  get #canHost(): boolean {
    return this.#isAvailable && !this.#hasFailed;
  }

  get #hearsHost(): boolean {
    const host = this.#peers.findLive(this.#host);
    return !!this.#hosting || (!!host && isHosting(host));
  }

  get #isInDoubt(): boolean {
    return this.#peers.nowMs - this.#unheardMs < DOUBT_MS;
  }

  get #isPlayer(): boolean {
    return this.#players.includes(this.#setup.self);
  }

  /** A copy is void once the host has begun an epoch without it, or the game has removed this player. */
  get #currentCopy(): Copy | null {
    const isComplete = this.#copy?.state === 'complete';
    return isComplete && this.#isPlayer && descends(this.#copy!.epochs, this.#epochs) ? this.#copy : null;
  }

  /** The devices whose word counts in the choice of another host. A host cannot block a vote by listing nobody. */
  get #trusted(): Peer[] {
    return this.#peers.live.filter(({ id }) => !this.#isPlayer || this.#players.includes(id));
  }

  #dial(host: string, number: number): Pipe {
    this.#peers.send(host, FrameType.Open, number);
    return {
      send: (bytes, isDatagram) => this.#peers.send(host, FrameType.ToHost, number, bytes, isDatagram),
      close: () => this.#peers.send(host, FrameType.Close, number),
    };
  }

  #receiveFromHost(type: FrameType, number: number, payload: Uint8Array, isDatagram: boolean): void {
    if (type === FrameType.Appoint) {
      if (this.#canHost && !this.#isInDoubt) this.#copy = new Copy([number, ...this.#epochs]);
    } else if (type === FrameType.Piece || type === FrameType.LastPiece) {
      if (this.#copy?.epochs[0] !== number) return;
      if (this.#copy.add(payload, type === FrameType.LastPiece, this.#setup.now()))
        this.#peers.send(this.#host!, FrameType.PieceAck, number);
    } else if (this.#connection?.number !== number) return;
    else if (type === FrameType.ToGuest) this.#connection.listener.message(payload, isDatagram);
    else if (type === FrameType.Closed) this.#dropConnection();
  }

  #update(): void {
    if (this.#hasLeft) return;
    if (this.#hosting) this.#updateAsHost(this.#hosting);
    else this.#updateAsGuest();
    const state = this.#announce();
    if (JSON.stringify(state) === JSON.stringify(this.state)) return;
    if (state.phase === 'lost') this.leave();
    this.#setup.onChange((this.state = state));
  }

  #updateAsHost(hosting: Hosting): void {
    hosting.update();
    // A guest must learn of the epoch, and that it is a player, before it is appointed.
    this.#announce();
    hosting.fillVacancy();
    const players = this.#peers.live.filter(({ id }) => hosting.playersAtLoss.includes(id));
    const heir = hosting.isDeserted && this.#mostFollowed(players, (peer) => hosting.yieldsTo(peer));
    if (heir) this.#follow(heir);
    else if (!this.#canHost && hosting.successor) this.#endHosting();
  }

  #updateAsGuest(): void {
    const { nowMs } = this.#peers;
    const host = this.#peers.findLive(this.#host);
    if (host && isHosting(host)) this.#learn(host);
    else this.#unheardMs = nowMs;
    if (this.#isInDoubt && this.#copy?.state === 'loading') this.#copy = null;
    const { isCarried } = this.#tally();
    if (!isCarried) {
      this.#undecidedMs = nowMs;
      this.#takeSides(host);
    }

    const next = this.#nextHost(isCarried);
    if (next) this.#follow(next);
    else if (isCarried) this.#takeOverIfElected();
    else if (this.#kept?.files.has(SOLO_FILE) && nowMs > ALONE_MS) this.#beginHosting(this.#kept).goSolo();
    else this.#takeOverIfAgreed();
  }

  /** Backs the first of the host and its heir that asks. Only the heir can take back its own claim. */
  #takeSides(host: Peer | undefined): void {
    const asks = (peer?: Peer) => !!peer && peer.backs === peer.id && peer.epochs[0] === this.#epochs[0];
    if (this.#backs && this.#backs !== this.#setup.self) return;
    if (asks(host)) this.#backs = this.#host;
    else if (this.#isInDoubt && asks(this.#peers.findLive(this.#heir))) this.#backs = this.#heir;
  }

  #nextHost(isVoteCarried: boolean): Peer | undefined {
    if (!this.#host) return this.#mostFollowed(this.#peers.live, () => true);
    const trusted = this.#trusted;
    const elected =
      isVoteCarried && this.#mostFollowed(trusted, (peer) => peer.against === this.#host && peer.host !== this.#host);
    if (elected) return elected;
    const continuesRoom = ({ epochs }: Peer) => descends(epochs, this.#epochs);
    // The host names its heir in advance, or later by following it.
    const heirs = [this.#heir, this.#peers.findLive(this.#host)?.host].filter((id) => id !== this.#host);
    const heir = trusted.find((peer) => heirs.includes(peer.id) && isHosting(peer) && continuesRoom(peer));
    if (heir && (this.#isInDoubt || this.#backs === heir.id)) return heir;
    return this.#peers.nowMs - this.#heardMs > ANY_HOST_MS ? this.#mostFollowed(trusted, continuesRoom) : undefined;
  }

  /** The host that most of these devices follow, if this one hears it too. */
  #mostFollowed(devices: Peer[], counts: (peer: Peer) => boolean): Peer | undefined {
    const followers = devices.filter((peer) => peer.hearsHost && counts(peer));
    const support = ({ host }: Peer) => followers.filter((peer) => peer.host === host).length;
    const most = Math.max(...followers.map(support));
    return this.#peers.live.find((peer) => isHosting(peer) && counts(peer) && support(peer) === most);
  }

  /** A successor that has lost the host asks the witnesses, since its own network may be what has failed. */
  #takeOverIfAgreed(): void {
    const copy = this.#currentCopy;
    if (!copy) return;
    const { self } = this.#setup;
    const epoch = copy.epochs[0]!;
    const host = this.#peers.all.find(({ id }) => id === this.#host);
    const isHandedOver = !!host && !isHosting(host) && host.epochs[0] === epoch;
    if (epoch === this.#epochs[0] && this.#isHostLost) this.#backs ??= self;
    const backers = countBackers(this.#peers, this.#witnesses, self, epoch);
    if (!isHandedOver && (this.#backs !== self || 2 * backers < this.#witnesses.length)) return;
    // Otherwise the host would take this for the result of a vote.
    this.#against = null;
    const expectsGuests = this.#witnesses.length > 0;
    const hosting = this.#beginHosting(copy);
    if (!expectsGuests) hosting.goSolo();
  }

  /** Whether a claim is likely to succeed. One that fails costs the room its successor for a while. */
  get #isHostLost(): boolean {
    const { nowMs, wokeMs, isCatchingUp } = this.#peers;
    const witnesses = this.#witnesses;
    if (this.#hearsHost || isCatchingUp) return false;
    if (witnesses.length === 0) return this.#heardMs - wokeMs > WAKING_MS || !!this.#peers.findLive(this.#host);
    const agreeing = witnesses.filter((id) => this.#peers.findLive(id)?.hearsHost === false).length;
    return agreeing === witnesses.length || (2 * agreeing >= witnesses.length && nowMs - this.#heardMs > MAJORITY_MS);
  }

  /** The voter with a copy takes over. A hostile host may have given one to several, or to none. */
  #takeOverIfElected(): void {
    const [copy, { self }] = [this.#currentCopy, this.#setup];
    const rivals = this.#trusted.filter(({ id, against, canHost }) => against === this.#host && canHost && id < self);
    if (copy && !rivals.some(({ hasCopy }) => hasCopy)) this.#beginHosting(copy, { isElected: true });
    else if (this.#canHost && rivals.length === 0 && this.#peers.nowMs - this.#undecidedMs > VOTE_MS_MAX)
      this.#beginHosting(unrelated(), { isElected: true });
  }

  /** Keys are free, so one guest can pose as a majority. A vote therefore moves only the voters. */
  #tally(): Pick<HostState, 'votes' | 'votesNeeded'> & { isCarried: boolean } {
    const host = this.#host;
    const own = { id: this.#setup.self, host, against: this.#against };
    const guests = [own, ...this.#peers.live].filter(
      (peer) => host && peer.id !== host && (peer.host === host || peer.against === host),
    );
    const votes = guests.filter(({ against }) => against === host).map(({ id }) => id);
    const votesNeeded = Math.floor((guests.length + 1) / 2) + 1;
    return { votes, votesNeeded, isCarried: votes.length >= votesNeeded && votes.includes(own.id) };
  }

  #follow(host: Peer): void {
    this.#endHosting();
    this.#changeHost(host.id);
    this.#learn(host);
  }

  #learn({ successor, epochs, players, witnesses }: Peer | Hosting): void {
    this.#players = players;
    this.#witnesses = witnesses;
    if (epochs[0] !== this.#epochs[0]) {
      this.#heir = successor;
      this.#backs = null;
    }
    [this.#successor, this.#epochs, this.#heardMs] = [successor, epochs, this.#peers.nowMs];
  }

  #beginHosting(from: Inheritance, { isElected = false } = {}): Hosting {
    this.#changeHost(this.#setup.self);
    const asGuest = { players: this.#players, isElected };
    return (this.#hosting = new Hosting(this.#setup, this.#peers, from, asGuest, (error) => {
      this.#endHosting();
      [this.#hasFailed, this.#kept] = [true, null];
      if (!this.#successor) this.#heardMs = -Infinity;
      this.#setup.onFailed(error);
      this.#update();
    }));
  }

  #endHosting(): void {
    const hosting = this.#hosting;
    if (!hosting) return;
    this.#learn(hosting);
    [this.#hosting, this.#kept] = [null, hosting];
    hosting.stop();
    this.#dropConnection();
  }

  #changeHost(host: string): void {
    if (this.#connection) this.#peers.send(this.#host!, FrameType.Close, this.#connection.number);
    if (this.#against !== this.#host) this.#against = null;
    [this.#host, this.#copy, this.#kept] = [host, null, null];
    [this.#heardMs, this.#unheardMs] = [this.#peers.nowMs, -Infinity];
    this.#dropConnection();
  }

  #dropConnection(): void {
    const connection = this.#connection;
    this.#connection = null;
    connection?.listener.closed();
  }

  /** Tells the other devices, and returns the state for the player. */
  #announce(): HostState {
    if (this.#hosting) this.#learn(this.#hosting);
    const [host, successor, { isCarried, ...votes }] = [this.#host, this.#successor, this.#tally()];
    this.#peers.announce({
      host,
      successor,
      witnesses: this.#hosting || this.#currentCopy ? this.#witnesses : [],
      backs: this.#hosting?.isContested ? host : this.#backs,
      epochs: this.#epochs,
      hearsHost: this.#hearsHost,
      isSettled: !this.#isInDoubt && !isCarried,
      canHost: this.#canHost,
      hasCopy: !!this.#currentCopy,
      against: this.#against,
      players: this.#peers.all.map(({ id }) => id).filter((id) => this.#hosting?.players.includes(id)),
    });
    return { phase: this.#phase(), host, successor, ...votes };
  }

  #phase(): HostState['phase'] {
    if (this.#hosting) return this.#hosting.isDeserted ? 'alone' : 'live';
    if (this.#hearsHost) return 'live';
    const waitedMs = this.#peers.nowMs - this.#heardMs;
    if ((this.#currentCopy ?? this.#kept) && waitedMs > ALONE_MS) return 'alone';
    if (!this.#host) return 'searching';
    return waitedMs > LOST_MS ? 'lost' : 'migrating';
  }
}

/** The start of a room that continues no other. */
const unrelated = (files: Files = new Map()): Inheritance => ({ files, epochs: [], clockOffsetMs: 0 });
