// A pipe in the shapes that the client knows, so that its taps, counters and simulated delays work as with a server.
import type { Line } from '@web/src/interop/socket';
import type { Pipe, PipeListener } from './types';

const [OPEN, CLOSED] = [1, 3] as const;

/** Takes the place of a WebSocket. It has no address, so a host cannot send the client anywhere else. */
export class PipeLine implements Line {
  readonly url = 'about:blank';
  readonly bufferedAmount = 0;
  binaryType: BinaryType = 'arraybuffer';
  readyState: Line['readyState'] = OPEN;
  /** Whether the other end has closed it. */
  isLost = false;
  onopen = null;
  onmessage: ((event: { data: ArrayBuffer }) => void) | null = null;
  onclose: (() => void) | null = null;
  readonly #connect: (listener: PipeListener) => Pipe | null;
  #pipe: Pipe | null = null;
  #datagrams: Channel | undefined;

  /** It connects with the first message. */
  constructor(connect: (listener: PipeListener) => Pipe | null) {
    this.#connect = connect;
  }

  send(message: Uint8Array, isDatagram = false): void {
    if (this.readyState !== OPEN) return;
    this.#pipe ??= this.#connect({
      message: (bytes, isDatagram) =>
        (isDatagram ? this.#datagrams : this)?.onmessage?.({ data: bytes.slice().buffer }),
      closed: () => this.#onClosed(),
    });
    if (this.#pipe) this.#pipe.send(message, isDatagram);
    else this.#onClosed();
  }

  close(): void {
    if (this.readyState === OPEN) this.#pipe?.close();
    this.readyState = CLOSED;
  }

  /** Has only what interop/rtc.ts uses. The pipe is open already, so any answer opens the channel. */
  openDatagrams(): RTCPeerConnection {
    const datagrams: Channel = { readyState: 'open', bufferedAmount: 0, send: (bytes) => this.send(bytes, true) };
    const unused: Channel = { ...datagrams, send() {} };
    this.#datagrams = datagrams;
    const connection = {
      localDescription: { sdp: 'pipe' },
      createDataChannel: (_: string, { ordered }: RTCDataChannelInit) => (ordered ? unused : datagrams),
      setLocalDescription() {},
      setRemoteDescription: () => datagrams.onopen?.(),
      close() {},
    };
    return connection as unknown as RTCPeerConnection;
  }

  #onClosed(): void {
    [this.readyState, this.isLost] = [CLOSED, true];
    queueMicrotask(() => this.onclose?.());
  }
}

interface Channel extends Pick<RTCDataChannel, 'readyState' | 'bufferedAmount'> {
  send(bytes: Uint8Array): void;
  onopen?(): void;
  onmessage?(event: { data: ArrayBuffer }): void;
}
