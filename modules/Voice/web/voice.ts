import { linkWithStrangers } from '@web/src/interop/consent';
import { Link } from './link';
import { Partner } from './partner';
import type * as api from './public/modules/voice';
import { VoiceMessage, type VoiceState } from './voice_generated';

/** The interval of volumes, indicators and signals. One signal each time takes a third of the rate limit of calls. */
const STEP_MS = 100;
/** The speaking indicator stays on through pauses of this length. */
const PAUSE_MS = 400;
/** Even a voice straight from one side reaches the other ear a little. */
const PAN_MAX = 0.8;
/** The server's limit. */
const BLOCKED_MAX = 200;
const BLOCKED_KEY = 'egregore.voice.blocked';

const MICROPHONE_PROBLEMS: Record<string, string> = {
  NotAllowedError: "The microphone is blocked. Allow it in the browser's settings for this site, and join again.",
  NotFoundError: 'No microphone was found.',
  // Only a secure context has `mediaDevices`.
  TypeError: 'The microphone needs a page with HTTPS.',
};

export class Voice implements api.Voice {
  status: api.Voice['status'] = 'off';
  partners: api.VoicePartner[] = [];
  readonly blocked = loadBlocked();
  readonly #world: api.VoiceWorld;
  readonly #channel: ReturnType<api.VoiceWorld['module']>;
  readonly #right: () => api.VoicePoint;
  readonly #partners = new Map<string, Partner>();
  readonly #muted = new Set<string>();
  readonly #listeners = new Set<() => void>();
  #audio: AudioContext | undefined;
  #microphone: MediaStreamTrack | null = null;
  #state: VoiceState | undefined;
  #timer: ReturnType<typeof setInterval> | undefined;
  #problem = '';
  #isTalking = false;
  #wantsMicrophone = false;
  /** Whether the server has yet to be told that the player has joined or left, or of its blocks. */
  #isUnsent = false;
  #shown = '';
  #hasConsent = linkWithStrangers();

  constructor(world: api.VoiceWorld, { right = () => ({ x: 1, y: 0 }) }: api.VoiceOptions = {}) {
    [this.#world, this.#channel, this.#right] = [world, world.module('voice'), right];
    this.#channel.onMessage((bytes) => this.status === 'off' || this.#receive(VoiceMessage.read(bytes)));
  }

  get problem(): string {
    return this.#state?.mute || this.#problem;
  }

  get hasMicrophone(): boolean {
    return this.#microphone !== null;
  }

  get isTalking(): boolean {
    return this.#isTalking;
  }

  set isTalking(isTalking: boolean) {
    this.#isTalking = isTalking;
    this.#mix();
  }

  join({ microphone = true } = {}): void {
    if (this.status !== 'off') return;
    if (this.#world.isSpectator) return this.#end('Spectators cannot join voice chat.');
    if (!globalThis.RTCPeerConnection) return this.#end('Voice chat needs WebRTC, which this browser does not offer.');
    [this.status, this.#problem, this.#wantsMicrophone, this.#isUnsent] = ['joining', '', microphone, true];
    this.#audio = new AudioContext();
    this.#timer ??= setInterval(() => this.#step(), STEP_MS);
    this.#step();
  }

  leave(): void {
    this.#isUnsent ||= this.status !== 'off';
    this.#end('');
  }

  mute(id: string, isMuted = true): void {
    this.#muted[isMuted ? 'add' : 'delete'](id);
    this.#mix();
  }

  block(id: string, isBlocked = true): void {
    if (!isId(id)) throw new TypeError(`block takes a player's id, not ${id}.`);
    if (isBlocked) this.blocked.set(id, this.#world.nameOf(id));
    else this.blocked.delete(id);
    if (this.blocked.size > BLOCKED_MAX) this.blocked.delete(this.blocked.keys().next().value!);
    try {
      localStorage.setItem(BLOCKED_KEY, JSON.stringify([...this.blocked]));
    } catch {
      // A sandboxed frame has no storage, so its blocks last as long as the page.
    }
    this.#isUnsent ||= this.status !== 'off';
    this.#mix();
  }

  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  #receive({ hello, refusal, state, signal }: VoiceMessage): void {
    this.#isUnsent ||= hello;
    if (refusal) this.#end(refusal);
    if (signal) this.#partners.get(signal.sender!)?.receive(signal, performance.now());
    if (!state) return;
    if (this.status === 'joining' && this.#wantsMicrophone) void this.#openMicrophone();
    if (state.relayOnly && !this.#state?.relayOnly) {
      for (const { link } of this.#partners.values()) link?.close();
      this.#partners.clear();
    }
    [this.status, this.#state] = ['on', state];
    this.#mix();
  }

  async #openMicrophone(): Promise<void> {
    const audio = this.#audio;
    const fail = (problem: string) => {
      if (audio === this.#audio) [this.#microphone, this.#problem] = [null, `${problem} You can still listen.`];
    };
    try {
      const track = (await navigator.mediaDevices.getUserMedia({ audio: true })).getAudioTracks()[0]!;
      track.onended = () => fail('The microphone was disconnected.');
      // The player may have left while the browser asked.
      if (audio === this.#audio) this.#microphone = track;
      else track.stop();
    } catch (error) {
      fail(MICROPHONE_PROBLEMS[(error as Error).name] ?? 'The microphone does not start. Is another program using it?');
    }
  }

  #end(problem: string): void {
    this.#microphone?.stop();
    void this.#audio?.close();
    [this.status, this.#problem, this.#isTalking, this.#microphone] = ['off', problem, false, null];
    this.#audio = this.#state = undefined;
    this.#mix();
  }

  /** Sends at most one message. One that the connection or the rate limit refuses is sent in a later step. */
  #step(): void {
    if (this.#world.status === 'refused') {
      this.#isUnsent = false;
      this.#end('');
    }
    if (this.#hasConsent !== linkWithStrangers()) {
      // Without a state, all links close until the server has answered a new join.
      [this.#hasConsent, this.#state] = [linkWithStrangers(), undefined];
      this.#isUnsent ||= this.status !== 'off';
      this.#mix();
    }
    const send = (message: Parameters<typeof VoiceMessage.write>[0]) => this.#channel.send(VoiceMessage.write(message));
    const [target, { link } = {}] = [...this.#partners].find(([, { link }]) => link?.isUnsent) ?? [];
    if (this.#isUnsent) {
      const join = { blocked: [...this.blocked.keys()], hidesAddress: this.#world.linkSettings.hidesAddress };
      this.#isUnsent = !send(this.status === 'off' ? { leave: true } : { join });
    } else if (link) {
      link.isUnsent = !send({ signal: { target, call: link.call, isOffer: link.isOffer, sdp: link.description } });
    } else if (this.status === 'off') this.#timer = void clearInterval(this.#timer);
    this.#mix();
  }

  /** Opens and closes links as the server says, and decides what each one sends and plays. */
  #mix(): void {
    const [world, state, nowMs] = [this.#world, this.#state, performance.now()];
    const ids = state?.partners.filter((id) => !this.blocked.has(id)) ?? [];
    for (const [id, partner] of this.#partners) {
      if (ids.includes(id) || (state && !this.blocked.has(id) && partner.hold(nowMs))) continue;
      this.#partners.delete(id);
      partner.link?.close();
    }
    this.partners = ids.map((id) => {
      const partner = this.#partners.get(id) ?? new Partner(world.self < id, (call) => this.#newLink(call), nowMs);
      this.#partners.set(id, partner);
      partner.update(nowMs);
      const [volume, pan] = this.#locate(id, state!.range);
      const [isMuted, isMutedByServer] = [this.#muted.has(id), state!.muted.includes(id)];
      partner.link?.send(this.#isTalking && !state!.mute && volume > 0 ? this.#microphone : null);
      if (partner.link?.play(isMuted || isMutedByServer ? 0 : volume, pan)) partner.spokeMs = nowMs;
      const [isConnected, isSpeaking] = [!!partner.link?.isConnected, nowMs - partner.spokeMs < PAUSE_MS];
      return { id, name: world.nameOf(id), isConnected, isSpeaking, isMuted, isMutedByServer };
    });
    const before = this.#shown;
    this.#shown = JSON.stringify([this, this.problem, this.hasMicrophone, this.#isTalking, this.blocked.size]);
    if (this.#shown !== before) for (const listener of this.#listeners) listener();
  }

  /** A partner's volume and side. The volume is a quarter at half the range, and 0 from the range on. */
  #locate(id: string, range: number): [volume: number, pan: number] {
    if (range === 0) return [1, 0];
    const [me, other, right] = [this.#world.me, this.#world.players.find((one) => one.id === id), this.#right()];
    if (!other) return [0, 0];
    const [x, y, z] = [other.x - me.x, other.y - me.y, (other.z ?? 0) - (me.z ?? 0)];
    const distance = Math.hypot(x, y, z);
    const across = (x * right.x + y * right.y + z * (right.z ?? 0)) / Math.hypot(right.x, right.y, right.z ?? 0);
    // Within one unit, a voice moves to the middle instead of jumping from ear to ear.
    return [Math.max(0, 1 - distance / range) ** 2, (PAN_MAX * across) / Math.max(1, distance) || 0];
  }

  #newLink(call?: number): Link {
    const { urls, turnUsername: username, turnPassword: credential, stunPort, relayOnly } = this.#state!;
    const { serverHost, hidesAddress, iceServers } = this.#world.linkSettings;
    const all = stunPort && serverHost ? [...urls, `stun:${serverHost}:${stunPort}`] : urls;
    const offered = all.map((url) => (url.startsWith('turn') ? { urls: url, username, credential } : { urls: url }));
    return new Link(
      this.#audio!,
      { iceServers: iceServers ?? offered, iceTransportPolicy: relayOnly || hidesAddress ? 'relay' : 'all' },
      call,
    );
  }
}

const isId = (id: string) => /^[0-9a-f]{32}$/.test(id);

function loadBlocked(): Map<string, string> {
  try {
    const stored = JSON.parse(localStorage.getItem(BLOCKED_KEY) ?? '[]') as [string, string][];
    return new Map(stored.filter(([id]) => isId(id)).slice(-BLOCKED_MAX));
  } catch {
    return new Map();
  }
}
