import { describe, expect, it } from 'vitest';
import { BodyFlag, BodyKind, BodyRows, emptyBody, type Body } from '../src/body';
import { EXTRAPOLATION_MS_MAX, BodyTrack, BodyTracks, type Solid } from '../src/bodies';

const body = (more: Partial<Body>): Body => ({
  ...emptyBody(),
  handle: 1,
  qw: 1,
  flags: BodyFlag.Awake,
  hx: 0.45,
  hy: 0.45,
  hz: 0.45,
  pose: { ...emptyBody().pose, at: { x: more.x ?? 0, y: more.y ?? 0, z: 0 } },
  ...more,
});
const air: Solid = () => false;
const at = (track: BodyTrack, nowMs: number, solid = air) => {
  track.play(nowMs, solid);
  return track;
};

describe('BodyTrack', () => {
  it("follows its row's interpolated pose, until it has slept for a while", () => {
    const lying = body({ movedAtMs: 5, flags: 0 });
    const track = new BodyTrack(lying, 1000);
    Object.assign(lying.pose, { at: { x: 3, y: 2, z: 1 }, rotation: { x: 0.6, y: 0, z: 0, w: 0.6 } });
    expect(at(track, 1100)).toMatchObject({ x: 3, y: 2, z: 1, still: false });
    expect(track.qx).toBeCloseTo(Math.SQRT1_2, 6);
    expect(at(track, 2000).still).toBe(true);
  });

  it('is extrapolated at once, and stops at walls or after a time limit', () => {
    const thrown = body({ y: 10, vx: 12, vy: 2, flags: BodyFlag.Awake | BodyFlag.Ahead, wy: 1 });
    const track = new BodyTrack(thrown, 1000);
    expect(at(track, 1200).x).toBeCloseTo(2.4, 5);
    expect(track.y).toBeCloseTo(10 + 0.4 - 0.4, 5);
    expect(track.qy).toBeGreaterThan(0.05);
    expect(at(track, 1300, (x) => x > 3).x).toBeCloseTo(2.4, 5);
    expect(at(track, 1000 + EXTRAPOLATION_MS_MAX + 4000).x).toBeCloseTo((12 * EXTRAPOLATION_MS_MAX) / 1000, 5);
  });

  it('does not fall through its support before the server confirms it', () => {
    const track = new BodyTrack(body({ y: 21.45, flags: BodyFlag.Awake | BodyFlag.Ahead }), 1000);
    expect(at(track, 1500).y).toBe(21.45);
    const thrown = new BodyTrack(body({ y: 21.6, vx: 5, vy: -1, flags: BodyFlag.Awake | BodyFlag.Ahead }), 1000);
    expect(at(thrown, 1500, (_x, y) => y < 21).y).toBe(21.6);
  });

  it('keeps flying when the server confirms, and fades into its states without a jump', () => {
    const thrown = body({ y: 10, vx: 12, flags: BodyFlag.Awake | BodyFlag.Ahead });
    const track = new BodyTrack(thrown, 1000);
    at(track, 1080);
    track.receive({ ...thrown, flags: BodyFlag.Awake }, 1080);
    expect(at(track, 1300).x).toBeCloseTo(3.6, 5);
    let before = track.x;
    let now = 1300;
    for (let f = 1; f <= 12; f++) {
      const next = body({ movedAtMs: now });
      for (let i = 0; i < 10; i++, now += 10) {
        Object.assign(next.pose, { at: { x: 1.2 * (f - 1 + i / 10), y: 10, z: 0 } });
        if (i === 0) track.receive(next, now);
        const { x } = at(track, now);
        expect(Math.abs(x - before)).toBeLessThan(0.3);
        before = x;
      }
    }
    // After more than two time constants, the drawn position matches the true one.
    expect(track.x).toBeCloseTo(1.2 * 11.9, 0);
  });
});

describe('BodyTracks', () => {
  const frame = (...bodies: Body[]) => bodies;

  it('stores added bodies, and drops removed ones', () => {
    const tracks = new BodyTracks();
    tracks.receive(frame(body({ handle: 1 }), body({ handle: 2 })), 1000);
    tracks.receive(frame({ ...emptyBody(), handle: 1, flags: BodyFlag.Gone }), 1100);
    expect([...tracks.tracks.keys()]).toEqual([2]);
  });

  it('reports the centre of a blast once, and ignores old rubble', () => {
    const tracks = new BodyTracks();
    const rubble = (handle: number, x: number, more: Partial<Body> = {}) =>
      body({ handle, kind: BodyKind.Rubble, x, ...more });
    expect(tracks.receive(frame(rubble(1, 2), rubble(2, 4), body({ handle: 3, x: 100 })), 1000)).toEqual({
      x: 3,
      y: 0,
      z: 0,
      count: 2,
    });
    expect(tracks.receive(frame(rubble(1, 2), rubble(2, 4)), 1100)).toBeNull();
    expect(tracks.receive(frame(rubble(4, 2, { flags: 0 }), rubble(5, 2, { movedAtMs: 9 })), 1200)).toBeNull();
  });

  it('updates two hundred bodies in well under a millisecond per frame', () => {
    const tracks = new BodyTracks();
    for (let f = 1; f <= 3; f++)
      tracks.receive(
        frame(...Array.from({ length: 200 }, (_, i) => body({ handle: i + 1, x: i, movedAtMs: f, vx: 1 }))),
        900 + f * 100,
      );
    const rounds = 300;
    // Measure CPU time, not wall time, so that other processes do not affect the result.
    const before = process.cpuUsage();
    for (let n = 0; n < rounds; n++) for (const track of tracks.tracks.values()) track.play(1200 + n, air);
    const { user, system } = process.cpuUsage(before);
    expect((user + system) / 1000 / rounds).toBeLessThan(1);
  });
});

describe('BodyRows', () => {
  const crate = (id: bigint, x: number): Parameters<BodyRows['changed']>[0] & object => ({
    id,
    kind: 'Crate',
    block: 'Planks',
    rigid: {
      at: { x, y: 0, z: 0 },
      rotation: { x: 0, y: 0, z: 0, w: 1 },
      velocity: { x: 1, y: 0, z: 0 },
      spin: { x: 0, y: 0, z: 0 },
      size: { x: 0.9, y: 0.9, z: 0.9 },
      mass: 1,
      friction: 0.8,
      bounce: 0,
      shape: 'Box',
      ignoresPlayers: false,
      isAsleep: false,
      revision: 0,
      movedAtMs: 0n,
      meshId: 0,
      tag: 0,
      fraction: 0,
      ignoredLayers: 0,
      layer: 0,
      isKinematic: false,
      isSensor: false,
      restTicks: 0,
      damping: 0,
      spinDamping: 0,
    },
    born: 0n,
    by: 'me',
  });
  const AHEAD = 1n << 63n;

  it('are converted to blocks, and each change and removal is reported once', () => {
    const rows = new BodyRows('me');
    rows.changed(crate(1n, 2), undefined);
    rows.changed(crate(1n, 3), crate(1n, 2));
    expect(rows.take()).toMatchObject([{ handle: 1, x: 3, qw: 1, vx: 1, block: 10, flags: BodyFlag.Awake }]);
    expect(rows.take()).toEqual([]);
    rows.changed(undefined, crate(1n, 3));
    rows.changed(undefined, crate(9n, 3));
    expect(rows.take()).toEqual([{ ...emptyBody(), handle: 1, flags: BodyFlag.Gone }]);
  });

  it("keep a predicted body's handle when the server's row replaces it", () => {
    const rows = new BodyRows('me');
    rows.changed(crate(AHEAD, 1), undefined);
    rows.changed(crate(AHEAD | 1n, 2), undefined);
    expect(rows.take().map(({ flags }) => flags & BodyFlag.Ahead)).toEqual([BodyFlag.Ahead, BodyFlag.Ahead]);
    rows.changed({ ...crate(5n, 2), by: 'another' }, undefined);
    rows.changed(crate(7n, 2), undefined);
    rows.changed(undefined, crate(AHEAD | 1n, 2));
    expect(rows.take().map(({ handle, flags }) => [handle, flags])).toEqual([
      [3, BodyFlag.Awake],
      [2, BodyFlag.Awake],
    ]);
  });
});
