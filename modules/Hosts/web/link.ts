const MESSAGE_BYTES_MAX = 128 * 1024;
/** Chromium's own limit is 16 MiB. */
const RELIABLE_BUFFER_BYTES_MAX = 12 * 1024 * 1024;
/** A datagram that would wait behind this many bytes is outdated, and is dropped. */
const DATAGRAM_BUFFER_BYTES_MAX = 64 * 1024;
/** In each direction. The browser sends packets to each address that the other device names. */
const CANDIDATES_MAX = 32;
/** How long a closed link may take to deliver its last messages. */
const LINGER_MS = 2_000;

/** It is never called from within a call of the link, nor after `close`. */
export interface LinkListener {
  /** Resolves when the signal has been sent. */
  signal(type: 'offer' | 'answer' | 'candidates', text: string): Promise<void>;
  opened(): void;
  message(bytes: Uint8Array, isDatagram: boolean): void;
  failed(): void;
}

/** One WebRTC connection of a meeting. Unlike the game's own links, it reports events at once, without any frame. */
export class Link {
  readonly name: string;
  /** `offered` lasts until the answer. */
  state: 'offered' | 'connecting' | 'open' | 'closed';
  readonly #listener: LinkListener;
  readonly #connection: RTCPeerConnection;
  readonly #reliable: RTCDataChannel;
  readonly #datagrams: RTCDataChannel;
  readonly #unsentCandidates: string[] = [];
  #remoteCandidates = 0;
  #hasFailed = false;
  #steps = Promise.resolve();

  /** Answers the offer, or makes one if that is null. Throws if the browser refuses the configuration. */
  constructor(name: string, offer: string | null, configuration: RTCConfiguration, listener: LinkListener) {
    this.name = name;
    this.state = offer === null ? 'offered' : 'connecting';
    this.#listener = listener;
    const connection = (this.#connection = new RTCPeerConnection(configuration));
    this.#reliable = this.#createChannel({ id: 0 });
    this.#datagrams = this.#createChannel({ id: 1, ordered: false, maxRetransmits: 0 });
    connection.onicecandidate = ({ candidate }) => candidate?.candidate && this.#sendCandidate(candidate.candidate);
    connection.onconnectionstatechange = () => connection.connectionState === 'failed' && this.#fail();
    connection.ondatachannel = () => this.#fail();
    if (offer !== null) this.#enqueue(() => this.#setRemote('offer', offer));
    this.#enqueue(() => connection.setLocalDescription());
    this.#enqueue(() => listener.signal(offer === null ? 'offer' : 'answer', connection.localDescription!.sdp));
  }

  receiveAnswer(sdp: string): void {
    if (this.state !== 'offered') return;
    this.state = 'connecting';
    this.#enqueue(() => this.#setRemote('answer', sdp));
  }

  receiveCandidates(lines: string): void {
    for (const candidate of lines.split('\n')) {
      if (++this.#remoteCandidates > CANDIDATES_MAX) return;
      // Another candidate may still work.
      this.#enqueue(() => this.#connection.addIceCandidate({ candidate, sdpMLineIndex: 0 }).catch(() => {}));
    }
  }

  send(bytes: Uint8Array, isDatagram: boolean): void {
    if (this.state !== 'open' || this.#hasFailed) return;
    const isSent = isDatagram
      ? trySend(this.#datagrams, bytes, DATAGRAM_BUFFER_BYTES_MAX)
      : trySend(this.#reliable, bytes, RELIABLE_BUFFER_BYTES_MAX);
    if (!isSent && !isDatagram) this.#fail();
  }

  close(): void {
    const end = () => this.#connection.close();
    if (this.state === 'open' && !this.#hasFailed) {
      // A channel that closes sends its buffer first. A connection does not.
      this.#reliable.close();
      setTimeout(end, LINGER_MS);
    } else end();
    this.state = 'closed';
  }

  #createChannel(options: RTCDataChannelInit): RTCDataChannel {
    const isDatagram = options.ordered === false;
    const channel = this.#connection.createDataChannel('meeting', { ...options, negotiated: true });
    channel.binaryType = 'arraybuffer';
    channel.onopen = () => this.#openIfReady();
    if (!isDatagram) channel.onclose = () => this.#fail();
    channel.onmessage = ({ data }) => {
      this.#openIfReady();
      if (!(data instanceof ArrayBuffer) || data.byteLength > MESSAGE_BYTES_MAX) this.#fail();
      else if (this.state === 'open') this.#listener.message(new Uint8Array(data), isDatagram);
    };
    return channel;
  }

  #openIfReady(): void {
    if (this.state !== 'connecting' || this.#reliable.readyState !== 'open') return;
    this.state = 'open';
    this.#listener.opened();
  }

  /** Candidates that appear while a signal is being signed share the next one. */
  #sendCandidate(candidate: string): void {
    if (this.#unsentCandidates.push(candidate) > 1) return;
    const takeAll = () => this.#unsentCandidates.splice(0).slice(0, CANDIDATES_MAX);
    this.#enqueue(() => this.#listener.signal('candidates', takeAll().join('\n')));
  }

  async #setRemote(type: RTCSdpType, sdp: string): Promise<void> {
    if (sdp.match(/^m=\w*/gm)?.join() !== 'm=application') throw new Error('A link carries only data.');
    // Candidates come separately, where they are counted.
    await this.#connection.setRemoteDescription({ type, sdp: sdp.replace(/^a=(end-of-)?candidate.*\r?\n?/gim, '') });
  }

  #enqueue(step: () => Promise<void>): void {
    this.#steps = this.#steps.then(() => (this.state === 'closed' ? undefined : step())).catch(() => this.#fail());
  }

  #fail(): void {
    if (!this.#hasFailed) queueMicrotask(() => this.state !== 'closed' && this.#listener.failed());
    this.#hasFailed = true;
  }
}

function trySend(channel: RTCDataChannel, bytes: Uint8Array, bufferBytesMax: number): boolean {
  if (bytes.length > MESSAGE_BYTES_MAX || channel.bufferedAmount > bufferBytesMax) return false;
  try {
    channel.send(bytes as Uint8Array<ArrayBuffer>);
    return true;
  } catch {
    return false;
  }
}
