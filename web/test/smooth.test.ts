import { describe, expect, it } from 'vitest';
import { Smoother } from '../src/client/smooth';
import { Table } from '../src/client/table';

const DELAY_MS = 150;

function monsters() {
  const smoother = new Smoother(['at', 'size']);
  const table = new Table('id', smoother);
  return {
    table,
    put: (atMs: number, x: number, health = 3) =>
      table.change({ id: 1, at: { x, y: 7 }, size: 2 * x, health }, true, atMs, DELAY_MS),
    draw(timeMs: number) {
      smoother.draw(timeMs);
      return (table.get(1)!['at'] as { x: number }).x;
    },
  };
}

describe('smoothed fields', () => {
  it('turns a quaternion along the shorter arc', () => {
    const smoother = new Smoother(['turn']);
    const table = new Table('id', smoother);
    table.change({ id: 1, turn: { x: 0, y: 0, z: 0, w: 1 } }, true);
    table.change({ id: 1, turn: { x: -0.6, y: 0, z: 0, w: -0.8 } }, true, 1000, 100);
    smoother.draw(950);
    expect(table.get(1)).toMatchObject({ turn: { x: 0.3, w: 0.9 } });
  });

  it('take no rectangle for a quaternion', () => {
    const smoother = new Smoother(['box']);
    const table = new Table('id', smoother);
    table.change({ id: 1, box: { x: -4.5, y: 0.5, w: 0.5, h: 0.5 } }, true);
    table.change({ id: 1, box: { x: 0.5, y: 0.5, w: 0.5, h: 0.5 } }, true, 1000, 100);
    smoother.draw(950);
    expect(table.get(1)).toMatchObject({ box: { x: -2, w: 0.5 } });
  });

  it('leave a row at rest untouched while another moves', () => {
    const { table, put, draw } = monsters();
    const resting = { id: 2, at: { x: 1, y: 1 }, size: 1 };
    table.change({ ...resting, size: 0 }, true);
    table.change(resting, true, 1000, DELAY_MS);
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
    const { put, draw } = monsters();
    put(0, 0);
    put(-10_000, 2);
    expect([10_000, 10_050, 10_100].map(draw)).toEqual([0, 1, 2]);
  });

  it('glide from the past to the prediction when a seat takes a row', () => {
    const { put, draw } = monsters();
    put(0, 0);
    put(10_150, 3);
    expect(draw(10_050)).toBe(1);
    put(-10_050, 5);
    put(10_060, 6);
    expect([10_060, 10_110, 10_160].map(draw)).toEqual([2, 4, 6]);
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
    const { put, draw } = monsters();
    put(0, 0);
    put(10_000, 30);
    put(10_050, 40);
    put(-10_050, 140);
    put(10_100, 150);
    put(10_150, 160);
    expect([10_025, 10_050, 10_100, 10_150].map(draw)).toEqual([35, 40, 100, 160]);
  });

  it("can be parts of a struct, such as a body's pose, whose other parts are current", () => {
    const smoother = new Smoother(['body.at']);
    const table = new Table('id', smoother);
    const put = (atMs: number, x: number, shape: string) =>
      table.change({ id: 1, body: { at: { x }, shape } }, true, atMs, DELAY_MS);
    put(0, 0, 'Box');
    put(10_000, 30, 'Box');
    put(10_050, 30, 'Sphere');
    put(10_100, 50, 'Sphere');
    smoother.draw(10_050);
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
    const { put, draw } = monsters();
    put(0, 0);
    put(10_000, odd);
    expect([9_950, 10_000].map(draw)).toEqual([0, odd]);
    put(-10_000, 30);
    put(10_050, 40);
    expect(draw(10_025)).toBe(35);
    put(-10_050, odd);
    expect(draw(10_050)).toBe(odd);
    put(10_100, 50);
    expect(draw(10_100)).toBe(50);
  });

  it('jump for a prediction, and for a row that was deleted and inserted', () => {
    const { table, put, draw } = monsters();
    put(0, 0);
    put(10_000, 30);
    put(0, 500);
    expect(draw(9_900)).toBe(500);
    put(10_050, 510);
    table.change({ id: 1 }, false, 10_100, DELAY_MS);
    put(10_150, 900);
    expect(draw(10_000)).toBe(900);
  });
});
