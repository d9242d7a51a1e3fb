import type { EgregoreError, ErrorCode, Host } from '@web/npm/api';
import type { Login } from '@web/src/client/connection';
import type { HostedRoom, Roster } from '@web/src/client/hosts';
import { runInPage, type Program } from '@web/src/client/loop';
import type { JoinOptions } from '@web/src/client/main';
import type { Progress } from '@web/src/client/progress';
import { call } from '@web/src/client/table';
import { dropInvitation, linkTo, setFragment } from './address';
import { PausableClock } from './clock';
import { PipeLine } from './line';
import { page } from './page';
import { Panel } from './panel';
import { FRAGMENT, parseSecret } from './secret';
import type { HostState, VenueListener } from './types';
import type { Venue } from './venues';

type End = Parameters<HostedRoom['attach']>[1];

const WAITING = {
  migrating: 'The host is gone. Another player is taking over…',
  alone: 'Waiting for the other players…',
};

/** After searching this long, the player is told why, and can give up. */
const LONG_SEARCH_MS = 10_000;

/** After these ends, the player has no reason to return to the room. */
const FINAL: ErrorCode[] = ['left', 'cancelled', 'removed', 'room-closed'];

/** One world's stay in a room that a player hosts. It connects the client to a venue, and maintains `world.host`. */
export class Hosted implements HostedRoom {
  readonly #clock = new PausableClock();
  readonly now = this.#clock.now;
  readonly #startMs = this.now();
  readonly #progress: Progress;
  readonly #ui: NonNullable<JoinOptions['hostUi']>;
  readonly #secret: string | null;
  readonly #listeners = new Set<() => void>();
  readonly #ended = new AbortController();
  readonly #host: Host;
  #venue!: Venue;
  #panel: Panel | undefined;
  #line: PipeLine | undefined;
  #end!: End;
  #failure: Parameters<End> | undefined;
  /** The host that the client was last connected to. */
  #dialedHost: string | null = null;
  #suspicion: string | null = null;
  #storageProblem: string | null = null;
  #relayProblem: string | null = null;
  #onLive = () => {};
  #closed: Promise<void> | undefined;

  /** A room on the device has no secret. */
  constructor(secret: string | null, progress: Progress, ui: JoinOptions['hostUi'] = 'all') {
    [this.#secret, this.#ui] = [secret, ui];
    this.#progress = progress;
    this.#host = {
      kind: secret ? 'friends' : 'device',
      phase: 'searching',
      player: null,
      successor: null,
      votes: [],
      votesNeeded: 1,
      warning: null,
      invitation: secret ? { link: linkTo(secret), code: secret } : null,
      isPaused: false,
      pause: () => this.#setPaused(true),
      resume: () => this.#setPaused(false),
      vote: (isWanted) => this.#venue.vote?.(isWanted),
      continueAlone: () => this.#venue.continueAlone?.(),
      openPanel: () => this.#panel?.open(),
      onChange: (listener) => {
        this.#listeners.add(listener);
        return () => this.#listeners.delete(listener);
      },
    };
  }

  readonly login: Login = {
    address: () => page.address('/'),
    dial: () => (this.#line = new PipeLine((listener) => this.#venue.connect(listener))),
    ticket: async () => {
      if (this.#host.phase !== 'live') await new Promise<void>((resolve) => (this.#onLive = resolve));
      await this.#venue.server?.started;
      this.#dialedHost = this.#host.player;
      return 'hosted';
    },
  };

  get room(): string | null {
    return this.#venue.room;
  }

  get alias(): HostedRoom['alias'] {
    return { ...page, iceServers: () => this.#venue.iceServers?.() ?? [] };
  }

  /** Aborts when the room closes. */
  get ended(): AbortSignal {
    return this.#ended.signal;
  }

  async open(openVenue: (listener: VenueListener) => Promise<Venue>): Promise<void> {
    this.#venue = await openVenue({
      onChange: (state) => this.#follow(state),
      onStorageProblem: (text) => {
        this.#storageProblem = text;
        this.#change({});
      },
      onRelayProblem: (text) => {
        this.#relayProblem = text;
        this.#change({});
      },
      onFailed: (error) => {
        const { code = 'room-unavailable', message } = error as Partial<EgregoreError> & Error;
        this.#failure ??= [code, 'The room has stopped', message];
      },
    });
  }

  attach(world: Roster, end: End): Host {
    this.#end = end;
    this.#panel = new Panel(this.#host, world, this.#ui);
    if (this.#secret) this.#followAddress(this.#secret);
    return this.#host;
  }

  readonly run = (program: Program): (() => void) => {
    const stop = runInPage({
      ...program,
      step: () => {
        if (this.#failure) return this.#end(...this.#failure);
        if (this.#host.phase === 'searching' && this.now() - this.#startMs > LONG_SEARCH_MS) {
          this.#progress.tell(this.explain());
          this.#panel?.offerToStop(dropInvitation);
        }
        // A new host owes nothing to the client's back-off from the old one.
        if (this.#line?.readyState !== WebSocket.OPEN && this.#dialedHost !== this.#host.player) program.wake();
        program.step();
      },
      leave: () => {
        program.leave();
        if (this.#secret) void this.#venue.close();
      },
      // The venue watches its own links.
      wake() {},
    });
    return () => {
      stop();
      void this.close();
    };
  };

  explain(): string {
    const { phase, player } = this.#host;
    if (phase === 'searching') return `Waiting for the host… ${this.#venue.explain!()}`;
    if (phase !== 'live' && phase !== 'lost') return WAITING[phase];
    return player === this.#dialedHost && !this.#line?.isLost ? '' : 'Connecting to the host…';
  }

  readonly warn = (text: string): void => {
    if (this.#host.player === page.self || this.#suspicion?.includes(text)) return;
    // A harmless warning must not hide a later one.
    this.#suspicion = `${text} ${this.#suspicion ?? ''}`.trim();
    this.#change({});
  };

  /** While the room may go on elsewhere, the address keeps the invitation, so that a reload starts no second room. */
  onEnd(code: ErrorCode): void {
    const { phase, player, successor } = this.#host;
    const isOver = (FINAL.includes(code) && phase !== 'lost') || (player === page.self && !successor);
    if (isOver && this.#secret && parseSecret(location.hash) === this.#secret) setFragment('');
  }

  /** Resolves when another room can open. */
  close(): Promise<void> {
    return (this.#closed ??= this.#close());
  }

  async #close(): Promise<void> {
    this.#ended.abort();
    this.#panel?.remove();
    this.#panel = undefined;
    this.#listeners.clear();
    this.#setPaused(false);
    await this.#venue?.close();
  }

  #follow({ host: player, ...state }: HostState): void {
    if (player && player !== this.#dialedHost) this.#suspicion = null;
    this.#change({ ...state, player });
    if (state.phase === 'live') this.#onLive();
    else if (state.phase === 'lost') {
      const text = `The host is gone, and nobody has taken over. ${this.#venue.explain!()}`;
      this.#failure ??= ['room-closed', 'The room is closed', text];
    } else if (state.phase === 'alone' && !this.#dialedHost) {
      // A page with its own interface has no `world.host` yet, with which it could ask.
      this.#panel?.open();
    }
  }

  #setPaused(isPaused: boolean): void {
    if (isPaused === this.#clock.isPaused) return;
    if (this.#secret) throw page.error('bad-arguments', "Only a room with host: 'device' can pause.");
    this.#clock.setPaused(isPaused);
    this.#venue.server!.follow(this.#clock);
    this.#change({ isPaused });
  }

  #change(changes: Partial<Host>): void {
    Object.assign(this.#host, changes, { warning: this.#suspicion ?? this.#storageProblem ?? this.#relayProblem });
    // A listener may vote or leave, which must not happen within a call from the room or the client core.
    queueMicrotask(() => this.#listeners.forEach((listener) => call(listener)));
  }

  /** The page's address is the invitation, so a reload returns to the room. */
  #followAddress(secret: string): void {
    const { signal } = this.#ended;
    setFragment(FRAGMENT + secret);
    // A browser does not reload for another invitation, nor for a page from its back/forward cache, which has left.
    const isInvitedElsewhere = () => (parseSecret(location.hash) ?? secret) !== secret;
    addEventListener('hashchange', () => isInvitedElsewhere() && location.reload(), { signal });
    addEventListener('pageshow', ({ persisted }) => persisted && location.reload(), { signal });
  }
}
