import { expect, it } from 'vitest';
import { UNLINKED, type PlayerSample } from '../src/client/players';
import { Glide } from '../src/runtime/glide';

const at = (x: number, way: PlayerSample['way'] = null): PlayerSample => ({
  ...UNLINKED,
  id: 'a',
  name: '',
  x,
  y: 0,
  z: 0,
  way,
  state: new DataView(new ArrayBuffer(0)),
});

function show(glide: Glide, player: PlayerSample, nowMs: number): number {
  glide.apply([player], nowMs);
  glide.onDraw();
  return player.x;
}

it.each([16, 200])('closes a gap of three units by at most a quarter in a frame of %i ms', (frameMs) => {
  const glide = new Glide(() => 0);
  glide.from([at(0)], 0);
  const xs = Array.from({ length: 200 }, (_, i) => show(glide, at(3), i * frameMs));
  expect([xs[0], xs.at(-1)]).toEqual([0, 3]);
  expect(Math.max(...xs.slice(1).map((x, i) => x - xs[i]!))).toBeLessThan(0.25);
});

it('does not add up the steps between two drawn frames to a jump', () => {
  const glide = new Glide(() => 0);
  glide.from([at(0)], 0);
  for (const nowMs of [150, 300, 450]) glide.apply([at(3)], nowMs);
  expect(show(glide, at(3), 500)).toBeCloseTo(0.2);
});

it("smooths a player's first change from the server to the mesh, but no teleport", () => {
  const after = (...players: PlayerSample[]) => {
    const glide = new Glide(() => 0);
    return players.map((player) => show(glide, player, 0)).at(-1);
  };
  expect(after(at(0, 'server'), at(1, 'direct'))).toBe(0);
  expect(after(at(0, 'server'), at(50, 'direct'))).toBe(50);
  expect(after(at(0, 'direct'), at(0, 'server'), at(1, 'direct'))).toBe(1);
});

it('leaves a player alone once the page is steady', () => {
  const glide = new Glide(() => 0);
  glide.from([at(0)], 0);
  expect(show(glide, at(3), 9_000)).toBe(3);
});
