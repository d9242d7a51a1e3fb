import { beforeEach, expect, test, vi } from 'vitest';
import { Link } from '../link';
import { Partner } from '../partner';

const AUDIO = 'v=0\r\nm=audio 9 UDP/TLS/RTP/SAVPF 111\r\n';

/** Records what a link passes to the browser. */
class Connection {
  static all: Connection[] = [];
  connectionState = 'new';
  remote: string[] = [];
  candidates = 0;
  constructor() {
    Connection.all.push(this);
  }
  addTransceiver() {}
  getTransceivers = () => [{}];
  setLocalDescription() {}
  setRemoteDescription = ({ sdp }: { sdp: string }) => this.remote.push(sdp);
  addIceCandidate = () => this.candidates++;
  close = () => (this.connectionState = 'closed');
}

class AudioPart {
  connect = (next: unknown) => next;
  disconnect() {}
}

const newLink = (call?: number) => new Link({} as AudioContext, {}, call);
const settle = () => new Promise((resolve) => setTimeout(resolve));
const signal = (call: number, isOffer: boolean) => ({ sender: null, target: null, call, isOffer, sdp: AUDIO });

beforeEach(() => {
  Connection.all = [];
  vi.stubGlobal('RTCPeerConnection', Connection);
  for (const name of ['Audio', 'AnalyserNode', 'GainNode', 'StereoPannerNode']) vi.stubGlobal(name, AudioPart);
});

test.each(['m=video 9\r\n', 'm=audio 9\r\n', 'm=application 9\r\n'])(
  'an offer with %j too is ignored',
  async (more) => {
    newLink(1).receive(AUDIO + more);
    await settle();
    expect(Connection.all[0]!.remote).toEqual([]);
  },
);

test('a partner gets 64 candidates tried, however it sends them', async () => {
  const link = newLink(1);
  for (const host of [1, 2]) {
    const lines = Array.from({ length: 50 }, (_, port) => `a=candidate:1 1 udp 1 10.0.0.${host} ${port} typ host\r\n`);
    link.receive(AUDIO + lines.join(''));
  }
  await settle();
  expect(Connection.all[0]).toMatchObject({ remote: [AUDIO], candidates: 64 });
});

test('a flood of offers opens one connection a second', () => {
  const partner = new Partner(false, newLink, 0);
  for (let nowMs = 0; nowMs < 3_000; nowMs += 10) partner.receive(signal(nowMs, true), nowMs);
  expect(Connection.all.map((one) => one.connectionState)).toEqual(['closed', 'closed', 'new']);
});

test('when two offers cross, both pages keep the one from the lower id', () => {
  const [lower, higher] = [new Partner(true, newLink, 0), new Partner(false, newLink, 0)];
  for (const partner of [lower, higher]) partner.update(2_000);
  const [kept, dropped] = [lower.link!.call, higher.link!.call];
  lower.receive(signal(dropped, true), 2_100);
  higher.receive(signal(kept, true), 2_100);
  expect([lower.link!.call, higher.link!.call, lower.link!.isUnsent]).toEqual([kept, kept, true]);
});

test('a link that does not connect is replaced less and less often, and a connected one stays', () => {
  const partner = new Partner(true, newLink, 0);
  for (let nowMs = 0; nowMs < 30_000; nowMs += 100) partner.update(nowMs);
  expect(Connection.all).toHaveLength(3);
  Connection.all[2]!.connectionState = 'connected';
  for (let nowMs = 30_000; nowMs < 300_000; nowMs += 100) partner.update(nowMs);
  expect(Connection.all).toHaveLength(3);
});

test('the link to a former partner is silent at once, and is kept for five seconds', () => {
  const link = { isConnected: true, send: vi.fn(), play: vi.fn() };
  const partner = new Partner(true, () => link as unknown as Link, 0);
  partner.update(1_000);
  expect(partner.hold(1_100)).toBe(true);
  expect([link.send.mock.calls, link.play.mock.calls]).toEqual([[[null]], [[0, 0]]]);
  expect([partner.hold(5_900), partner.hold(6_000)]).toEqual([true, false]);
});
