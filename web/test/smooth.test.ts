import { describe, expect, it } from 'vitest';
import type { GameDescription } from '../src/client/description';
import { DrawnTable } from '../src/client/drawn';
import type { Row } from '../src/client/rows';
import { Timeline } from '../src/client/timeline';
import { CATCHING_UP, CORRECTED, DELAYED, EARLY, IMMEDIATE, TELEPORTED } from '../src/client/timing';

const DELAY_MS = 150;

/** One table, and a page that draws it. */
function drawing(smooth: string[], delayMs = DELAY_MS) {
  const game = { tables: [{ key: 'id', smooth, isOnTimeline: true }] } as GameDescription;
  const timeline = new Timeline(game, DrawnTable);
  const frame = (timeMs: number) => timeline.draw({ smoothTimeMs: timeMs, playersTimeMs: timeMs + 50, delayMs }, []);
  frame(0);
  return {
    timeline,
    frame,
    table: timeline.tables[0]!,
    change: (row: Row, atMs = 0, kind: number = atMs ? EARLY : IMMEDIATE, exists = true) =>
      timeline.change(0, row, exists, { kind, atMs }),
  };
}

function monsters() {
  const { table, change, frame, timeline } = drawing(['at', 'size']);
  const rowAt = (x: number, health = 3) => ({ id: 1, at: { x, y: 7 }, size: 2 * x, health });
  return {
    table,
    change,
    timeline,
    put: (atMs: number, x: number, health?: number) => change(rowAt(x, health), atMs),
    correct: (atMs: number, x: number) => change(rowAt(x), atMs, CORRECTED),
    receive: (atMs: number, x: number, health?: number, kind: number = DELAYED) => change(rowAt(x, health), atMs, kind),
    remove: (atMs: number) => change({ id: 1 }, atMs, atMs ? DELAYED : IMMEDIATE, false),
    draw(timeMs: number) {
      frame(timeMs);
      return (table.get(1)?.['at'] as { x: number } | undefined)?.x;
    },
  };
}

describe('the timeline', () => {
  it('shows an insert, a change and a delete when the drawn time reaches them', () => {
    const { table, receive, remove, draw } = monsters();
    receive(1_000, 0);
    receive(1_050, 10, 2);
    remove(1_100);
    expect([990, 1_000, 1_025].map(draw)).toEqual([undefined, 0, 5]);
    expect(table.get(1)!['health']).toBe(3);
    expect(draw(1_090)).toBe(10);
    expect(table.get(1)!['health']).toBe(2);
    expect(draw(1_100)).toBeUndefined();
  });

  it('draws a row once that has come and gone between two frames, unless that was long ago', () => {
    const { receive, remove, draw } = monsters();
    receive(1_000, 4);
    remove(1_010);
    expect([990, 1_020, 1_030].map(draw)).toEqual([undefined, 4, undefined]);
    receive(1_100, 5);
    remove(1_110);
    expect(draw(2_000)).toBeUndefined();
  });

  it('keeps a deleted row apart from the next one with its key, and jumps at a teleport', () => {
    const { receive, remove, draw } = monsters();
    receive(1_000, 0);
    receive(1_050, 10);
    remove(1_070);
    receive(1_100, 500);
    receive(1_150, 900, 3, TELEPORTED);
    expect([1_025, 1_060, 1_080, 1_100, 1_140, 1_150].map(draw)).toEqual([5, 10, undefined, 500, 500, 900]);
  });

  it("shows the player's own call at once, with the earlier changes of its row", () => {
    const { table, receive, put, draw } = monsters();
    receive(1_000, 0);
    receive(1_050, 10, 2);
    put(1_100, 20, 1);
    expect([990, 1_025, 1_075].map(draw)).toEqual([0, 5, 15]);
    expect(table.get(1)!['health']).toBe(1);
  });

  it('plays events in their order, each at its time', () => {
    const { timeline, draw } = monsters();
    const played: string[] = [];
    timeline.addEvent(() => played.push('with players'), { atMs: 1_000, isInterpolated: false });
    timeline.addEvent(() => played.push('with rows'), { atMs: 1_000, isInterpolated: true });
    timeline.addEvent(() => played.push('own'));
    timeline.addEvent(() => played.push('before the clock was set back'), { atMs: 9_000, isInterpolated: true });
    const counts = [940, 960, 1_000].map((timeMs) => {
      draw(timeMs);
      for (const play of timeline.takeEvents()) play();
      return played.length;
    });
    expect(counts).toEqual([0, 1, 4]);
  });
});

describe('smoothed fields', () => {
  it('turns a quaternion along the shorter arc, and keeps its length', () => {
    const { table, change, frame } = drawing(['turn'], 100);
    change({ id: 1, turn: { x: 0, y: 0, z: 0, w: 1 } });
    change({ id: 1, turn: { x: -0.6, y: 0, z: 0, w: -0.8 } }, 1000);
    frame(950);
    const [x, w] = [0.3, 0.9].map((part) => expect.closeTo(part / Math.hypot(0.3, 0.9), 9) as number);
    expect(table.get(1)).toMatchObject({ turn: { x, w } });
    frame(1000);
    expect(table.get(1)).toMatchObject({ turn: { x: -0.6, w: -0.8 } });
  });

  it('take no rectangle for a quaternion', () => {
    const { table, change, frame } = drawing(['box'], 100);
    change({ id: 1, box: { x: -4.5, y: 0.5, w: 0.5, h: 0.5 } });
    change({ id: 1, box: { x: 0.5, y: 0.5, w: 0.5, h: 0.5 } }, 1000);
    frame(950);
    expect(table.get(1)).toMatchObject({ box: { x: -2, w: 0.5 } });
  });

  it('leave a row at rest untouched while another moves', () => {
    const { table, change, put, draw } = monsters();
    const resting = { id: 2, at: { x: 1, y: 1 }, size: 1 };
    change({ ...resting, size: 0 });
    change(resting, 1000);
    put(0, 0);
    draw(5000);
    Object.freeze(resting);
    for (let x = 1; x <= 100; x++) {
      put(10_000 + 50 * x, x);
      const drawn = draw(10_000 + 50 * x - 125);
      if (x > 3) expect(drawn).toBe(x - 2.5);
    }
    expect(table.get(2)).toBe(resting);
  });

  it('never change a struct that a page has kept from an earlier frame', () => {
    const { table, put, draw } = monsters();
    put(0, 0);
    put(10_000, 30);
    draw(9_925);
    const kept = table.get(1)!['at'];
    draw(10_000);
    expect(kept).toEqual({ x: 15, y: 7 });
  });

  it('glide all the way when a row at rest is corrected', () => {
    const { put, correct, draw } = monsters();
    put(0, 0);
    correct(10_000, 2);
    expect([10_000, 10_050, 10_100].map(draw)).toEqual([0, 1, 2]);
  });

  it('glide from the past to the prediction when a seat takes a row', () => {
    const { put, correct, draw } = monsters();
    put(0, 0);
    put(10_150, 3);
    expect(draw(10_050)).toBe(1);
    correct(10_050, 5);
    put(10_060, 6);
    expect([10_060, 10_460, 10_860].map(draw)).toEqual([expect.closeTo(1.4), expect.closeTo(3.7), 6]);
  });

  it.each([
    [120, EARLY],
    [120, CATCHING_UP],
    [400, CATCHING_UP],
  ])('keep their course when prediction begins, and gain %i ms slowly (kind %i)', (gainMs, kind) => {
    const { change, receive, put, draw } = monsters();
    const [frameMs, tickMs, startMs] = [10, 30, 10_010];
    // The row moves one unit each millisecond.
    for (let atMs = 9_900; atMs <= 10_100; atMs += 50) receive(atMs, atMs);
    let before = draw(startMs - tickMs)!;
    change({ id: 1, at: { x: startMs + gainMs, y: 7 }, size: 0 }, startMs, kind);
    for (let timeMs = startMs - tickMs + frameMs; timeMs <= 11_000; timeMs += frameMs) {
      if ((timeMs - startMs) % tickMs === 0) put(timeMs + tickMs, timeMs + tickMs + gainMs);
      const drawn = draw(timeMs)!;
      expect((drawn - before) / frameMs).toBeGreaterThan(0.99);
      expect((drawn - before) / frameMs).toBeLessThan(1.51);
      before = drawn;
    }
    expect(before).toBeCloseTo(11_000 + gainMs);
  });

  it('lie between the values around the drawn time, while other fields are current', () => {
    const { table, put, draw } = monsters();
    put(0, 0);
    put(10_000, 30);
    put(10_050, 40);
    put(10_100, 50, 1);
    expect([9_000, 9_925, 10_000, 10_025, 10_075].map(draw)).toEqual([0, 15, 30, 35, 45]);
    expect(table.get(1)).toEqual({ id: 1, at: { x: 45, y: 7 }, size: 90, health: 1 });
    expect([10_100, 10_500, 20_000, 20_001].map(draw)).toEqual([50, 50, 50, 50]);
  });

  it('glide over the correction of a rollback, and keep their speed', () => {
    const { put, correct, draw } = monsters();
    put(0, 0);
    put(10_000, 30);
    put(10_050, 40);
    correct(10_050, 140);
    put(10_100, 150);
    put(10_150, 160);
    expect([10_025, 10_050, 10_100, 10_150].map(draw)).toEqual([35, 40, 100, 160]);
  });

  it("can be parts of a struct, such as a body's pose, whose other parts are current", () => {
    const { table, change, frame } = drawing(['body.at']);
    const put = (atMs: number, x: number, shape: string) => change({ id: 1, body: { at: { x }, shape } }, atMs);
    put(0, 0, 'Box');
    put(10_000, 30, 'Box');
    put(10_050, 30, 'Sphere');
    put(10_100, 50, 'Sphere');
    frame(10_050);
    expect(table.get(1)).toEqual({ id: 1, body: { at: { x: 40 }, shape: 'Sphere' } });
  });

  it('continue when only another field changes', () => {
    const { put, draw } = monsters();
    put(0, 0);
    put(0, 0, 2);
    put(10_000, 30);
    expect(draw(9_900)).toBe(10);
    put(0, 30, 1);
    expect(draw(9_950)).toBe(20);
  });

  it.each([10_500, 20_000])('start one delay before the first value after a rest, at %i', (atMs) => {
    const { put, draw } = monsters();
    put(0, 0);
    put(10_000, 30);
    draw(atMs - 200);
    put(atMs, 60);
    expect([atMs - 160, atMs - 75].map(draw)).toEqual([30, 45]);
  });

  it.each([NaN, Infinity])('jump to and from %d, also in a rollback', (odd) => {
    const { put, correct, draw } = monsters();
    put(0, 0);
    put(10_000, odd);
    expect([9_950, 10_000].map(draw)).toEqual([0, odd]);
    correct(10_000, 30);
    put(10_050, 40);
    expect(draw(10_025)).toBe(35);
    correct(10_050, odd);
    expect(draw(10_050)).toBe(odd);
    put(10_100, 50);
    expect(draw(10_100)).toBe(50);
  });

  it('jump for a prediction, and for a row that was deleted and inserted', () => {
    const { remove, put, draw } = monsters();
    put(0, 0);
    put(10_000, 30);
    put(0, 500);
    expect(draw(9_900)).toBe(500);
    put(10_050, 510);
    remove(0);
    put(10_150, 900);
    expect(draw(10_000)).toBe(900);
  });
});
