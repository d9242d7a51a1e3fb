import { describe, expect, it } from 'vitest';
import { Refused } from '@web/src/interop/session';
import { Link, type SocketPort } from '../link';
import { HelperHello, HelperWelcome, Kind, Ping, Pong, Refusal, WorkPark, readMessage, writeEnvelope } from '../wire';
import { bytes, settle, WELCOME } from './lend-support';

class FakeSocket implements SocketPort {
  static all: FakeSocket[] = [];
  binaryType = '';
  readyState = 1;
  bufferedAmount = 0;
  closed = false;
  readonly sent: Uint8Array[] = [];
  onopen: SocketPort['onopen'] = null;
  onmessage: SocketPort['onmessage'] = null;
  onclose: SocketPort['onclose'] = null;

  constructor() {
    FakeSocket.all.push(this);
  }

  send(data: Uint8Array<ArrayBuffer>): void {
    this.sent.push(data);
  }

  close(): void {
    this.closed = true;
  }

  say(data: Uint8Array<ArrayBuffer>): void {
    this.onmessage?.({ data: data.buffer } as MessageEvent<ArrayBuffer>);
  }
}

describe('the link', () => {
  const scene = (ticket: () => Promise<string> = async () => 't') => {
    FakeSocket.all = [];
    const clock = { nowMs: 0 };
    const link = new Link(
      () => new FakeSocket(),
      () => ticket(),
      () => clock.nowMs,
      () => 0.5,
    );
    return { link, clock, socket: () => FakeSocket.all.at(-1)! };
  };
  const welcome = () =>
    writeEnvelope(Kind.HelperWelcome, 1, HelperWelcome.write({ ...WELCOME, publicKey: new Uint8Array(65).fill(4) }));

  it('sends its ticket, receives the welcome, and measures the round trip', async () => {
    const { link, clock, socket } = scene();
    link.start('tab', 4);
    await settle();
    socket().onopen!();
    const [hello] = readMessage(socket().sent[0]!);
    expect(HelperHello.read(hello!.payload)).toMatchObject({
      ticket: 't',
      protocol: 1,
      name: 'tab',
      slots: 4,
    });
    socket().say(welcome());
    expect([link.state, link.welcome!.peer]).toEqual(['online', WELCOME.peer]);
    link.tick();
    const ping = Ping.read(readMessage(socket().sent[1]!)[0]!.payload);
    clock.nowMs = 25;
    socket().say(writeEnvelope(Kind.Pong, 2, Pong.write({ ...ping, received: 1n })));
    expect(link.rttMs).toBe(25);
  });

  it('reconnects with backoff, or immediately on request', async () => {
    let calls = 0;
    const { link, clock } = scene(async () => {
      calls++;
      throw new Error('unreachable: failed to fetch');
    });
    link.start('tab', 1);
    const waits: number[] = [];
    for (let i = 0; i < 7; i++) {
      await settle();
      expect(link.state).toBe('waiting');
      waits.push(link.retryInS);
      clock.nowMs += link.retryInS * 1000;
      link.tick();
    }
    expect(waits).toEqual([1, 2, 4, 8, 16, 30, 30]);
    await settle();
    link.retryNow();
    await settle();
    expect([calls, link.text]).toEqual([9, 'the server cannot be reached']);
  });

  it('shows a refusal with its reason and delays the retry', async () => {
    const { link, socket } = scene();
    link.start('tab', 1);
    await settle();
    socket().say(writeEnvelope(Kind.Refusal, 1, Refusal.write({ code: 4, text: 'banned for an hour' })));
    expect([link.state, link.text, link.retryInS]).toEqual(['refused', 'forbidden: banned for an hour', 60]);
    const again = scene(async () => {
      throw new Refused(1, 'key is malformed');
    });
    again.link.start('tab', 1);
    await settle();
    expect([again.link.state, again.link.text]).toEqual(['refused', 'key is malformed']);
  });

  it('disconnects from a server that is silent or slow, or sends malformed data', async () => {
    const { link, clock, socket } = scene();
    let closed = 0;
    link.onClosed = () => closed++;
    const online = async () => {
      clock.nowMs += 60_000;
      link.tick();
      await settle();
      socket().say(welcome());
      expect(link.state).toBe('online');
    };
    link.start('tab', 1);
    await settle();
    socket().say(welcome());
    clock.nowMs += 20_001;
    link.tick();
    expect([link.state, link.text]).toEqual(['waiting', 'the server stopped responding']);
    await online();
    socket().say(bytes(1, 2, 3, 4, 5, 6, 7, 8, 9));
    expect(link.text).toContain('cannot read');
    await online();
    socket().bufferedAmount = 1 << 30;
    link.send(Kind.WorkPark, WorkPark.write({ slots: 1 }));
    expect(link.text).toContain('too slow');
    await online();
    const last = socket();
    link.stop();
    expect([link.state, last.closed, closed]).toEqual(['off', true, 4]);
    last.onclose?.({ code: 1006, reason: '' });
    expect(link.state).toBe('off');
  });
});
