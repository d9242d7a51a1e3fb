// The devices of test/meeting.test.ts, all in one page.
import { meet, type Device } from '../meeting';
import { idOf, newIdentity, type Identity } from '../signals';
import type { Meeting } from '../types';

export interface Visit {
  name: string;
  secret: string;
  relays: string[];
  hash?: string;
  server?: boolean;
  iceServers?: RTCIceServer[];
  hidesAddress?: boolean;
}

const identities: Record<string, Identity> = {};

const friends = {
  identities,
  ids: {} as Record<string, string>,
  meetings: {} as Record<string, Meeting>,
  /** For each device, such as `+Bob`, `Bob: 3 bytes` and `-Bob`. */
  events: {} as Record<string, string[]>,
  connections: [] as RTCPeerConnection[],

  /** A name keeps its key from one visit to the next. */
  async visit({ name, secret, relays, hash = 'a', server = false, iceServers = [], hidesAddress }: Visit) {
    const identity = (identities[name] ??= await newIdentity());
    friends.ids[name] = await idOf(identity.publicKey);
    const game = { hash, hosts: { server, relays, iceServers } };
    const device: Device = { ...identity, game, hidesAddress, address: (path) => location.origin + path };
    const events: string[] = (friends.events[name] = []);
    friends.meetings[name] = meet(secret, device, {
      linked: (peer) => events.push(`+${nameOf(peer)}`),
      unlinked: (peer) => events.push(`-${nameOf(peer)}`),
      message: (peer, bytes, isDatagram) =>
        events.push(`${nameOf(peer)}: ${isDatagram ? 'datagram' : `${bytes.length} bytes`}`),
    });
  },

  send(from: string, to: string, bytes: number, isDatagram = false): void {
    friends.meetings[from]!.send(friends.ids[to]!, new Uint8Array(bytes), isDatagram);
  },
};

const nameOf = (id: string): string => Object.keys(friends.ids).find((name) => friends.ids[name] === id) ?? id;

declare global {
  interface Window {
    friends: typeof friends;
  }
}

window.RTCPeerConnection = class extends RTCPeerConnection {
  constructor(configuration?: RTCConfiguration) {
    super(configuration);
    friends.connections.push(this);
  }
};
// Worse than any hidden tab: no timer and no frame ever runs.
Object.assign(window, { friends, setTimeout: () => 0, setInterval: () => 0, requestAnimationFrame: () => 0 });
