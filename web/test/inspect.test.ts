import { describe, expect, it } from 'vitest';
import type { Field } from '../src/client/description';
import { RowFormat } from '../src/client/rows';
import { readDistance, SimulatedLink } from '../src/edge/distance';
import { argumentOf, controlFor, exampleOf } from '../src/inspect/calls';
import { visibleRange, matching, Rows, SHOWN_MS, textOf } from '../src/inspect/rows';

const coin = (id: number, x: number) => ({ id, x });

describe('rows', () => {
  it('briefly highlight changes since the last poll', () => {
    const rows = new Rows('id');
    rows.update([coin(1, 5), coin(2, 5)], 0);
    const changed = (nowMs: number) =>
      rows.all.flatMap((row) =>
        ['id', 'x'].filter((column) => rows.hasChanged(row, column, nowMs)).map((c) => c + row['id']),
      );
    expect(changed(0)).toEqual([]);
    rows.update([coin(1, 6), coin(2, 5), coin(3, 5)], 100);
    expect(changed(100)).toEqual(['x1', 'id3', 'x3']);
    rows.update([coin(1, 6), coin(2, 5), coin(3, 5)], 200);
    expect(changed(200)).toEqual(['x1', 'id3', 'x3']);
    expect(changed(101 + SHOWN_MS)).toEqual([]);
  });

  it('are recognised by a key that is a struct', () => {
    const rows = new Rows('at');
    rows.update([{ at: { x: 1, z: 2 }, gold: 5, gems: 1 }], 0);
    rows.update([{ at: { x: 1, z: 2 }, gold: 6, gems: 1 }], 100);
    expect(['at', 'gold', 'gems'].filter((column) => rows.hasChanged(rows.all[0]!, column, 100))).toEqual(['gold']);
  });

  it('are new where the table was empty at first', () => {
    const rows = new Rows('id');
    rows.update([], 0);
    rows.update([coin(1, 5)], 100);
    expect(rows.hasChanged(rows.all[0]!, 'x', 100)).toBe(true);
  });

  it('are filtered by all search words, using their displayed text', () => {
    const rows = [
      { player: 'a1', at: { x: 1 } },
      { player: 'b2', at: { x: 2 } },
    ];
    const shown = (value: unknown) => (value === 'a1' ? 'Ada' : textOf(value));
    expect(matching(rows, ' ada  x ', shown)).toEqual([rows[0]]);
    expect(matching(rows, 'ada 2', shown)).toEqual([]);
    expect(matching(rows, ' ', shown)).toBe(rows);
  });

  it('are rendered only near the visible range', () => {
    expect(visibleRange(10_000, 0, 640, 32)).toEqual([0, 40]);
    expect(visibleRange(10_000, 160_000, 640, 32)).toEqual([4990, 5030]);
    expect(visibleRange(10_000, 319_360, 640, 32)).toEqual([9970, 10_000]);
    expect(visibleRange(3, 160_000, 640, 32)).toEqual([0, 3]);
  });
});

describe('a call', () => {
  const field = (type: Field['type'], defaultValue?: string): Field => ({
    name: 'what',
    id: 0,
    type,
    ...(defaultValue === undefined ? {} : { default: defaultValue }),
  });
  const spot: Field['type'] = { struct: [{ name: 'Left', type: 'int', offset: 0 }], size: 4 };
  const ada = '0123456789abcdef0000000000000001';

  it.each([
    ['int', '-3', -3],
    ['ulong', '18446744073709551615', 18446744073709551615n],
    ['double', '1e3', 1000],
    ['string', '', ''],
    ['bool', 'true', true],
    ['peer', ada, ada],
    ['peer', '', null],
    [{ enum: { Red: 0, Blue: 1 }, base: 'ubyte' }, 'Blue', 'Blue'],
    [spot, '{"left": 4}', { left: 4 }],
    [{ vector: 'string' }, '["a"]', ['a']],
    [{ vector: 'ubyte' }, '[1, 255]', Uint8Array.of(1, 255)],
  ] as [Field['type'], string, unknown][])('sends a %j that was written as %s', (type, text, value) => {
    const format = new RowFormat([field(type)]);
    expect(format.read(format.write([argumentOf(field(type), text)]))).toEqual({ what: value });
  });

  it('explains the expected format of a field', () => {
    expect(() => argumentOf(field('int'), 'x')).toThrow('what must be a number.');
    expect(() => argumentOf(field('int'), '')).toThrow('what must be a number.');
    expect(() => argumentOf(field(spot), '4')).not.toThrow();
    expect(() => argumentOf(field(spot), '4,')).toThrow('what must be JSON, such as {"left": 0}.');
    expect(exampleOf({ vector: { enum: { Red: 0 }, base: 'int' } })).toBe('["Red"]');
  });

  it('allows optional fields to be empty', () => {
    expect(argumentOf(field('int', 'null'), '')).toBeNull();
    expect(controlFor(field('bool', 'null'), [])).toEqual({
      kind: 'choice',
      choices: [
        ['', '–'],
        ['false', 'false'],
        ['true', 'true'],
      ],
    });
    expect(controlFor(field('peer'), [{ peer: ada, name: 'Ada' }])).toEqual({
      kind: 'choice',
      choices: [
        ['', 'nobody'],
        [ada, 'Ada'],
      ],
    });
  });
});

describe('distance', () => {
  it('has bounds', () => {
    expect(readDistance('?latency=150&jitter=40&loss=2')).toEqual({ latency: 150, jitter: 40, loss: 2 });
    expect(readDistance('?latency=9999&jitter=9999&loss=100')).toEqual({ latency: 2000, jitter: 500, loss: 50 });
    expect(readDistance('?latency=-5&jitter=x')).toEqual({ latency: 0, jitter: 0, loss: 0 });
  });

  it('adds half of the latency in each direction, and keeps reliable messages in order', () => {
    const random = [1, 0];
    const link = new SimulatedLink({ latency: 100, jitter: 40, loss: 0 }, () => random.shift()!);
    const arrived: string[] = [];
    const send = (what: string, mayBeLost: boolean) => link.send('out', mayBeLost, () => arrived.push(what), 0);
    send('first', false); // due after 70 ms
    send('second', false); // due after 50 ms, and waits for the first
    link.release(69.9);
    expect(arrived).toEqual([]);
    link.release(70);
    expect(arrived).toEqual(['first', 'second']);
    // Each message draws two random numbers: one for loss, and one for jitter.
    random.push(0.5, 0.5, 0.5, 0);
    send('late state', true);
    send('early state', true);
    link.release(60);
    expect(arrived.slice(2)).toEqual(['early state', 'late state']);
  });

  it('drops only unreliable messages', () => {
    let tenth = 0;
    const link = new SimulatedLink({ latency: 0, jitter: 0, loss: 50 }, () => (tenth++ % 10) / 10);
    const arrived = { state: 0, row: 0 };
    for (let i = 0; i < 20; i++) {
      link.send('in', true, () => arrived.state++, 0);
      link.send('in', false, () => arrived.row++, 0);
    }
    link.release(0);
    expect(arrived.row).toBe(20);
    expect(arrived.state).toBeGreaterThan(0);
    expect(arrived.state).toBeLessThan(20);
  });
});
