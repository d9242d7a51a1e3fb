// Who follows whom. hosted-matches.ts plays whole matches with the real server and client.
import { describe, expect, it, vi } from 'vitest';
import { concat, fromUtf8, toUtf8 } from '@web/src/interop/bytes';
import { Copy } from '../copy';
import { Changes, FrameType, Status } from '../friends_generated';
import { SOLO_FILE } from '../hosting';
import { HEAD_BYTES } from '../peers';
import { isSettled, Network, roles, type Device, type StartServer } from './virtual-friends';

const banned = new WeakSet<Device>();

/** Stores each message as a file of 40 kB, and answers when that is safe. It admits all who are not banned. */
const startNotebook: StartServer = (device, { onCommit, onPlayers, onFailed }) => {
  const answers: (() => void)[] = [];
  const seen = new Set<Device>();
  const admit = () => {
    for (const other of device.network.devices) seen.add(other);
    onPlayers?.([...seen].filter((other) => !banned.has(other)).map(({ id }) => id));
  };
  device.every(100, admit);
  return {
    connect: (_, listener) => ({
      send: (bytes) =>
        device.after(0, () => {
          if (fromUtf8(bytes) === 'crash') return onFailed(new Error('crash'));
          admit();
          const number = answers.push(() => listener.message(bytes, false));
          onCommit({ number, timeMs: device.network.nowMs, writes: [[fromUtf8(bytes), new Uint8Array(40_000)]] });
        }),
      close() {},
    }),
    stored: (number) => answers[number - 1]!(),
    stop() {},
  };
};

/** Resolves to whether the host has answered in time. */
async function write(device: Device, note: string, withinMs = 1_500): Promise<boolean> {
  const message = vi.fn();
  device.room.connect({ message, closed() {} })?.send(toUtf8(note), false);
  await device.network.run(withinMs);
  return message.mock.calls.length > 0;
}

/** Changes each status that the device sends from now on. */
function lie(device: Device, change: (status: Status) => Partial<Status>): void {
  device.tamper = (frame) => {
    if (frame[0] !== FrameType.Status) return frame;
    const status = Status.read(frame.slice(HEAD_BYTES));
    return concat([frame.slice(0, HEAD_BYTES), Status.write({ ...status, ...change(status) })]);
  };
  device.room.vote(true);
}

const claim = (device: Device) =>
  lie(device, ({ epochs }) => ({ host: device.id, hearsHost: true, epochs: [1, ...epochs] }));

/** Makes it wait that long before each acknowledgement of that kind of piece. */
function delayAcks(device: Device, host: Device, delayMs: number, type?: FrameType): void {
  const { network, room } = device;
  const receive = room.message.bind(room);
  let dueMs = 0;
  room.message = (peer, frame, isDatagram) => {
    if (peer !== host.id || (frame[0] !== FrameType.Piece && frame[0] !== FrameType.LastPiece))
      return receive(peer, frame, isDatagram);
    dueMs = Math.max(dueMs, network.nowMs) + ((type ?? frame[0]) === frame[0] ? delayMs : 0);
    device.after(dueMs - network.nowMs, () => receive(peer, frame, isDatagram));
  };
}

/** The share of one call a second that the host answers within that second. */
async function promptShare(device: Device, seconds: number): Promise<number> {
  let answered = 0;
  for (let i = 0; i < seconds; i++) answered += +(await write(device, 'goal', 1_000));
  return answered / seconds;
}

/** Collects the pieces of the room that reach it from now on. */
function spyOnPieces(device: Device): () => unknown[] {
  const message = vi.spyOn(device.room, 'message');
  return () => message.mock.calls.filter(([, [type]]) => type === FrameType.Piece || type === FrameType.LastPiece);
}

const notesOn = (device: Device) => [...device.disk.keys()].filter((key) => key !== SOLO_FILE);

const hostsOf = (...devices: Device[]) => [...new Set(devices.map(({ state }) => state.host))];

describe.each([1, 2, 3])('a room among friends, with seed %i', (seed) => {
  async function open(players: number) {
    const network = new Network(seed, startNotebook);
    for (let i = 0; i < players; i++) network.add();
    await network.runUntil(() => isSettled(network.devices));
    expect(await write(network.devices[0]!, 'score', 3_000)).toBe(true);
    return [network, ...roles(network.devices)] as const;
  }

  it.each([2, 3, 8])('goes on within three seconds when the host of %i devices crashes', async (players) => {
    const [network, host, successor] = await open(players);
    host.kill();
    await network.run(3_000);

    expect(hostsOf(...network.devices)).toEqual([successor.id]);
    expect(await write(successor, 'goal')).toBe(true);
    expect(notesOn(successor)).toEqual(['score', 'goal']);
  });

  it('continues unasked after a reload only if the host had no successor', async () => {
    const network = new Network(seed, startNotebook);
    const first = network.add();
    await write(first, 'score');
    first.kill();
    const [reloaded, friend] = [network.add(first), network.add()];
    await network.runUntil(() => isSettled(network.devices));
    expect([friend.state.host, notesOn(reloaded)]).toEqual([first.id, ['score']]);

    reloaded.kill();
    friend.kill();
    const last = network.add(reloaded);
    await network.run(15_000);
    expect(last.state.phase).toBe('alone');
    last.room.continueAlone();
    expect(await write(last, 'goal')).toBe(true);
    expect(notesOn(last)).toEqual(['score', 'goal']);
  });

  it('hands over at once when the host is hidden, or its server fails', async () => {
    const [network, host, successor, guest] = await open(3);
    host.room.setAvailable(false);
    await network.run(1_500);
    expect(hostsOf(...network.devices)).toEqual([successor.id]);

    await write(successor, 'crash');
    expect(hostsOf(...network.devices)).toEqual([guest.id]);
    expect(await write(host, 'goal', 4_000)).toBe(true);
  });

  it('takes a frozen host back as a guest', async () => {
    const [network, host, successor] = await open(3);
    host.freeze(10_000);
    await network.run(11_000);

    expect(hostsOf(...network.devices)).toEqual([successor.id]);
  });

  it("keeps the host if nobody has heard its successor's claim", async () => {
    const [network, host, successor] = await open(3);
    network.isCut = (from) => from === successor;
    host.freeze(3_000);
    await network.run(13_000);
    network.split();
    await network.run(10_000);

    expect(hostsOf(...network.devices)).toEqual([host.id]);
  });

  it('answers nothing while the host is suddenly alone, until its player decides', async () => {
    const [network, host, successor, guest] = await open(3);
    network.split(host);
    expect(await write(host, 'unsure', 10_000)).toBe(false);
    expect(host.state.phase).toBe('alone');

    host.room.continueAlone();
    expect(await write(host, 'separate')).toBe(true);
    network.split();
    await network.run(10_000);
    expect(hostsOf(host, successor, guest)).toEqual([host.id, successor.id]);
  });

  it("lets only the successor's half go on, and joins the halves again", async () => {
    const [network, host, successor, near, far] = await open(4);
    network.split(host, near);
    expect(await write(near, 'unsure', 10_000)).toBe(false);
    expect(await write(far, 'goal')).toBe(true);
    expect(host.state.phase).toBe('alone');

    network.split();
    await network.runUntil(() => isSettled(network.devices));
    expect([hostsOf(...network.devices), notesOn(successor)]).toEqual([[successor.id], ['score', 'goal']]);
  });

  it('goes on without asking when the last guest says goodbye', async () => {
    const [, host, guest] = await open(2);
    guest.leave();

    expect(await write(host, 'goal')).toBe(true);
  });

  it('keeps a successor that is offline, or has slept, from taking over', async () => {
    for (const players of [2, 3]) {
      const [network, host, successor] = await open(players);
      network.split(successor);
      if (players === 2) successor.freeze(5_000);
      await network.run(20_000);
      expect(successor.state).toMatchObject({ phase: 'alone', host: host.id });

      network.split();
      await network.runUntil(() => isSettled(network.devices));
      expect(hostsOf(...network.devices)).toEqual([host.id]);
    }
  });

  // A host that goes offline misses its successor first, and appoints a guest that it has not yet missed.
  it.each(['appointment', 'copy'])('makes no second successor of a guest whose %s arrives late', async (late) => {
    const [network, host, successor, guest] = await open(3);
    const deliver = (type: FrameType, payload = new Uint8Array()) =>
      guest.room.message(host.id, concat([Uint8Array.of(type, 7, 0, 0, 0), payload]), false);
    host.kill();
    if (late === 'copy') deliver(FrameType.Appoint);
    await network.runUntil(() => guest.state.phase === 'migrating');
    if (late === 'appointment') deliver(FrameType.Appoint);
    deliver(FrameType.LastPiece, Changes.write({}));
    guest.room.tick();
    await network.run(3_000);

    expect(hostsOf(successor, guest)).toEqual([successor.id]);
  });

  it('does not take the rest of a copy for the whole room, after a moment as a hidden tab', async () => {
    const [network, host, successor] = await open(2);
    network.isCut = (from) => from === successor;
    successor.room.setAvailable(false);
    successor.room.setAvailable(true);
    await write(host, 'goal', 500);
    host.kill();
    await network.run(10_000);

    expect(successor.state).toMatchObject({ phase: 'migrating', host: host.id });
  });

  it('ends when the host and its successor are both gone', async () => {
    const [network, host, successor, guest] = await open(3);
    host.kill();
    successor.kill();
    await network.run(65_000);

    expect(guest.state.phase).toBe('lost');
  });

  it('lets three of four players vote the host out, but not two', async () => {
    const [network, host, successor, third, fourth] = await open(4);
    successor.room.vote(true);
    third.room.vote(true);
    await network.run(20_000);
    expect(hostsOf(...network.devices)).toEqual([host.id]);
    expect(fourth.state).toMatchObject({ votes: { length: 2 }, votesNeeded: 3 });

    fourth.room.vote(true);
    await network.run(2_000);
    expect(hostsOf(...network.devices)).toEqual([successor.id]);
    expect(fourth.state.votes).toEqual([]);
    expect(successor.disk.has('score')).toBe(true);
  });

  it('votes out a host that withholds its journal', async () => {
    const [network, host, ...guests] = await open(4);
    host.tamper = (frame) => (frame[0] === FrameType.LastPiece ? null : frame);
    await write(host, 'secret', 15_000);
    for (const guest of guests) guest.room.vote(true);
    await network.runUntil(() => isSettled(guests));

    expect(await write(guests[0], 'new game')).toBe(true);
  });

  it('moves nobody for a successor that claims a higher epoch', async () => {
    const [network, host, successor, ...guests] = await open(4);
    claim(successor);
    await network.run(30_000);

    expect(hostsOf(host, ...guests)).toEqual([host.id]);
    expect(await write(guests[0], 'goal')).toBe(true);
  });

  it('moves nobody for a guest who makes a majority of its own keys', async () => {
    const [network, host, cheat, guest] = await open(3);
    const keys = [cheat, network.add(), network.add(), network.add()];
    await network.runUntil(() => isSettled(network.devices));
    for (const key of keys) key.room.vote(true);
    await network.run(30_000);

    expect(hostsOf(...keys)).toEqual([cheat.id]);
    expect(hostsOf(host, guest)).toEqual([host.id]);
    expect(await write(guest, 'goal')).toBe(true);
  });

  it('follows the successor although a guest claims the room, or denies the crash', async () => {
    for (const attack of [claim, (device: Device) => lie(device, () => ({ hearsHost: true }))]) {
      const [network, host, successor, guest, cheat] = await open(4);
      attack(cheat);
      host.kill();
      await network.run(10_000);

      expect(hostsOf(successor, guest)).toEqual([successor.id]);
    }
  });

  it('replaces a successor that holds back its acknowledgements', async () => {
    const [, host, successor, guest] = await open(3);
    successor.tamper = (frame) => (frame[0] === FrameType.PieceAck ? null : frame);

    expect(await write(guest, 'goal', 5_000)).toBe(true);
    expect(host.state.successor).toBe(guest.id);
  });

  it('replaces a successor that acknowledges one piece now and then', async () => {
    const [, host, successor, guest] = await open(3);
    delayAcks(successor, host, 2_500);

    expect(await write(guest, 'goal', 5_000)).toBe(true);
    expect(host.state.successor).toBe(guest.id);
  });

  it.each([1_500, 2_900])('gives up on its only guest if that takes %i ms for each commit', async (delayMs) => {
    const [, host, guest] = await open(2);
    delayAcks(guest, host, delayMs, FrameType.LastPiece);

    expect(await promptShare(host, 200)).toBeGreaterThan(0.8);
  });

  it('does not keep appointing a guest who withdraws before each deadline', async () => {
    const [, host, guest] = await open(2);
    guest.tamper = (frame) => (frame[0] === FrameType.PieceAck ? null : frame);
    guest.every(400, () => [false, true].forEach((isAvailable) => guest.room.setAvailable(isAvailable)));

    expect(await promptShare(host, 200)).toBeGreaterThan(0.8);
  });

  it('keeps a successor on a slow line, also when the room is large', async () => {
    const [network, host, guest] = await open(2);
    delayAcks(guest, host, 100);
    const pipe = host.room.connect({ message() {}, closed() {} })!;
    for (let i = 0; i < 50; i++) pipe.send(toUtf8(`${i}`), false);

    for (let i = 0; i < 200; i++) {
      await network.run(100);
      expect(host.state.successor).toBe(guest.id);
    }
  });

  it('sends nothing of the room to a guest whom the game has not admitted', async () => {
    const network = new Network(seed, startNotebook);
    const [host, stranger] = [network.add(), network.add()];
    banned.add(stranger);
    const pieces = spyOnPieces(stranger);

    expect(await write(host, 'hands', 10_000)).toBe(true);
    expect([host.state.successor, pieces().length]).toEqual([null, 0]);
  });

  it('replaces a banned successor before the next commit', async () => {
    const [network, host, successor, guest] = await open(3);
    const pieces = spyOnPieces(successor);
    banned.add(successor);
    expect(await write(host, 'hands')).toBe(true);
    host.kill();
    await network.run(10_000);

    expect([pieces().length, guest.state.host]).toEqual([0, guest.id]);
  });

  it('goes on without asking when its only guest is banned, and leaves', async () => {
    const [network, host, guest] = await open(2);
    banned.add(guest);
    await network.run(200);
    guest.leave();

    expect(await write(host, 'goal')).toBe(true);
  });

  it('does not follow a banned guest who claims the room', async () => {
    const [network, host, cheat] = await open(2);
    banned.add(cheat);
    await network.run(200);
    claim(cheat);
    await network.run(15_000);
    expect(host.state.host).toBe(host.id);
  });

  it('ends the room rather than follow a banned guest after the host', async () => {
    const [network, host, cheat, guest] = await open(3);
    guest.room.setAvailable(false);
    banned.add(cheat);
    await network.run(5_000);
    claim(cheat);
    host.kill();
    await network.run(65_000);
    expect(guest.state).toMatchObject({ phase: 'lost', host: host.id });
  });

  it('votes out a host that lists no players', async () => {
    const [network, host, ...guests] = await open(4);
    lie(host, () => ({ players: [] }));
    guests[0].room.setAvailable(false);
    await network.run(5_000);
    for (const guest of guests) guest.room.vote(true);
    await network.runUntil(() => isSettled(guests));

    expect(await write(guests[0], 'new game')).toBe(true);
  });

  it('keeps an invited friend waiting for a lone host whose page is suspended', async () => {
    const network = new Network(seed, startNotebook);
    const host = network.add();
    await write(host, 'score');
    host.freeze(300_000);
    const friend = network.add();
    await network.run(299_000);
    expect(friend.state.phase).toBe('searching');

    await network.runUntil(() => isSettled(network.devices));
    expect(await write(friend, 'goal')).toBe(true);
  });

  it('survives damaged frames from a guest and from the host', async () => {
    vi.spyOn(console, 'warn').mockImplementation(() => {});
    const [network, host, successor, guest, cheat] = await open(4);
    const status = concat([new Uint8Array(HEAD_BYTES), Status.write({ host: host.id, epochs: [1, 2], canHost: true })]);
    for (let i = 0; i < 500; i++) {
      const frame = status.map((byte) => (network.random() < 0.1 ? network.between(0, 255) : byte));
      frame[0] = i % 2 ? FrameType.Status : network.between(0, 12);
      for (const victim of [host, successor]) victim.room.message(cheat.id, frame.slice(0, i), false);
      cheat.room.message(host.id, frame, false);
    }

    expect(await write(guest, 'goal', 10_000)).toBe(true);
  });
});

it.each([2, 3, 4, 5])(
  'stays one room, with every answered call, on %i devices that freeze and go offline',
  async (count) => {
    for (let seed = 1; seed <= 20; seed++) {
      const network = new Network(seed, startNotebook);
      const devices = Array.from({ length: count }, () => network.add());
      await network.runUntil(() => isSettled(devices));
      const offline = new Set<Device>();
      const answered: string[] = [];
      network.isCut = (from, to) => offline.has(from) || offline.has(to);
      for (const device of devices) {
        for (let atMs = network.between(0, 5_000); atMs < 25_000;) {
          const lengthMs = network.between(100, 6_000);
          const fail = network.random() < 0.5 ? () => device.freeze(lengthMs) : () => offline.add(device);
          network.after(atMs, fail);
          network.after(atMs + lengthMs, () => offline.delete(device));
          atMs += lengthMs + network.between(50, 3_000);
        }
        const listener = { message: (bytes: Uint8Array) => answered.push(fromUtf8(bytes)), closed() {} };
        device.every(2_900, () => device.room.connect(listener)?.send(toUtf8(`${network.random()}`), false));
      }
      await network.run(50_000);

      expect(hostsOf(...devices), `seed ${seed}`).toHaveLength(1);
      expect(notesOn(roles(devices)[0]), `seed ${seed}`).toEqual(expect.arrayContaining(answered));
    }
  },
);

it('bounds what a host can make its successor keep', () => {
  vi.spyOn(console, 'warn').mockImplementation(() => {});
  const file = (i: number) => Changes.write({ writes: [{ key: `${i}`, bytes: new Uint8Array(16_000) }] });
  const [files, endless] = [new Copy([1]), new Copy([1])];
  for (let i = 0; i < 5_000; i++) {
    files.add(file(i), true, 0);
    endless.add(new Uint8Array(), false, 0);
  }

  expect([files.state, files.files.size, endless.state]).toEqual(['broken', 0, 'broken']);
});
