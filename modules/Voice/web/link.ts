/** Further ICE candidates of a partner are ignored, so that it cannot make this page probe many addresses. */
const CANDIDATES_MAX = 64;
/** The time constant of changes in volume and direction, in seconds. */
const SMOOTH_SECONDS = 0.05;
/** A sample above this share of full scale counts as speech. */
const SPEECH_LEVEL = 0.02;
const CANDIDATE = /^a=candidate:.*\r?\n/gm;

/** An audio-only connection to one partner, and the Web Audio nodes that play it. */
export class Link {
  /** Identifies the link in signals. */
  readonly call: number;
  /** Whether this page has made the offer. */
  readonly isOffer: boolean;
  /** Whether the partner needs {@link description} again. */
  isUnsent = false;
  /** Whether a description has come from the partner. */
  hasHeard = false;
  readonly #connection: RTCPeerConnection;
  readonly #candidates = new Set<string>();
  readonly #element = new Audio();
  readonly #meter: AnalyserNode;
  readonly #volume: GainNode;
  readonly #panner: StereoPannerNode;
  #source: MediaStreamAudioSourceNode | undefined;
  #track: MediaStreamTrack | null = null;
  #work: Promise<unknown> = Promise.resolve();

  /** Without `call`, it makes an offer. Otherwise, pass the partner's offer to {@link receive}. */
  constructor(audio: AudioContext, configuration: RTCConfiguration, call?: number) {
    [this.call, this.isOffer] = [call ?? crypto.getRandomValues(new Uint32Array(1))[0]!, call === undefined];
    const connection = (this.#connection = new RTCPeerConnection(configuration));
    this.#meter = new AnalyserNode(audio, { fftSize: 4096 });
    this.#volume = new GainNode(audio, { gain: 0, channelCount: 1, channelCountMode: 'explicit' });
    this.#panner = new StereoPannerNode(audio);
    this.#meter.connect(this.#volume).connect(this.#panner).connect(audio.destination);
    connection.onicecandidate = ({ candidate }) => void (this.isUnsent ||= !!candidate && candidate.protocol !== 'tcp');
    connection.ontrack = ({ track }) => {
      const stream = new MediaStream([track]);
      // Chromium passes a remote stream to Web Audio only while an element plays it too.
      Object.assign(this.#element, { muted: true, srcObject: stream });
      this.#element.play().catch(() => {});
      (this.#source = audio.createMediaStreamSource(stream)).connect(this.#meter);
    };
    if (!this.isOffer) return;
    connection.addTransceiver('audio');
    this.#enqueue(() => this.#describe());
  }

  get isConnected(): boolean {
    return this.#connection.connectionState === 'connected';
  }

  /** The own description, with all candidates so far. Two browsers cannot use each other's TCP candidates. */
  get description(): string {
    return this.#connection.localDescription!.sdp.replace(CANDIDATE, (line) => (/ tcptype /.test(line) ? '' : line));
  }

  /** Applies an untrusted description. After the first one, only its new candidates count. */
  receive(sdp: string): void {
    if (sdp.match(/^m=\w*/gm)?.join() !== 'm=audio') return;
    if (!this.hasHeard)
      this.#enqueue(async () => {
        const type = this.isOffer ? 'answer' : 'offer';
        await this.#connection.setRemoteDescription({ type, sdp: sdp.replace(/^.*candidate.*\r?\n?/gim, '') });
        if (!this.isOffer) await this.#describe();
      });
    this.hasHeard = true;
    for (const line of sdp.match(CANDIDATE) ?? []) {
      if (this.#candidates.has(line) || this.#candidates.size === CANDIDATES_MAX) continue;
      this.#candidates.add(line);
      this.#enqueue(() => this.#connection.addIceCandidate({ candidate: line.slice(2).trim(), sdpMLineIndex: 0 }));
    }
  }

  /** Without a track, no audio packet leaves. */
  send(track: MediaStreamTrack | null): void {
    const [sender] = this.#connection.getSenders();
    if (sender && track !== this.#track) sender.replaceTrack((this.#track = track)).catch(console.warn);
  }

  /** Sets the volume, 0 to 1, and the side, from -1 (left) to 1. Returns whether the player hears speech. */
  play(volume: number, pan: number): boolean {
    const { currentTime } = this.#volume.context;
    this.#volume.gain.setTargetAtTime(volume, currentTime, SMOOTH_SECONDS);
    this.#panner.pan.setTargetAtTime(pan, currentTime, SMOOTH_SECONDS);
    const samples = new Float32Array(this.#meter.fftSize);
    this.#meter.getFloatTimeDomainData(samples);
    return volume > 0 && samples.some((sample) => sample > SPEECH_LEVEL);
  }

  close(): void {
    this.#connection.close();
    this.#source?.disconnect();
    this.#panner.disconnect();
    this.#element.srcObject = null;
  }

  async #describe(): Promise<void> {
    this.#connection.getTransceivers()[0]!.direction = 'sendrecv';
    await this.#connection.setLocalDescription();
    this.isUnsent = true;
  }

  /** A link whose partner sends nonsense never connects, and is replaced in time. */
  #enqueue(step: () => Promise<unknown>): void {
    this.#work = this.#work.then(step).catch((error) => console.warn('A voice link has failed:', error));
  }
}
