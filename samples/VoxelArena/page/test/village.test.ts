import { describe, expect, it } from 'vitest';
import { blockOf } from '../src/blocks';
import { clockText, daysAt, hourOf } from '../src/clock';
import { Daylight } from '../src/daylight';
import {
  pointAhead,
  spreadByAngle,
  distanceBetween,
  nearestToCrosshair,
  angleBetween,
  yawTowards,
} from '../src/facing';
import { outfitOf } from '../src/outfits';
import { Particles } from '../src/particles';
import { parseSettings } from '../src/settings';
import { isStepAhead, wallBetween, yawAround } from '../src/sight';
import { hear } from '../src/sound';

const at = (x: number, z: number, y = 0) => ({ x, y, z });
const HERE = at(0, 0);

describe('the time of day', () => {
  it('follows the calendar, and is noon without one', () => {
    const calendar = { midnightMs: 1000, dayMs: 240_000 };
    const days = daysAt(calendar, 1000 + 240_000 + 77_000);
    expect([Math.floor(days), clockText(days)]).toEqual([1, '07:40']);
    expect(hourOf(days)).toBeCloseTo(7.7);
    expect(clockText(daysAt(calendar, 0))).toBe('00:00');
    expect(hourOf(daysAt(null, 123))).toBe(12);
  });

  it('is light by day, and dark but never black during the night of the rules', () => {
    const light = new Daylight();
    for (const hour of [7, 12, 19]) {
      light.set(hour);
      expect([light.night, light.sun.y > 0]).toEqual([0, true]);
    }
    for (const hour of [21.1, 0, 4.5]) {
      light.set(hour);
      expect(light.night).toBeGreaterThan(0.95);
      expect(light.source.y).toBeGreaterThan(0);
      expect(light.ambient.g).toBeGreaterThan(0.1);
    }
  });

  it('changes the light without a jump, also when the moon takes over', () => {
    const light = new Daylight();
    const sample = (hour: number) => {
      light.set(hour % 24);
      return [light.direct.r * light.source.x, light.horizon.r, light.sun.x, light.sun.y];
    };
    let largest = 0;
    for (let hour = 0; hour < 24; hour += 0.005) {
      const next = sample(hour + 0.005);
      largest = Math.max(largest, ...sample(hour).map((value, i) => Math.abs(value - next[i]!)));
    }
    expect(largest).toBeLessThan(0.03);
  });
});

describe('what the player faces', () => {
  it('turns in the shorter direction', () => {
    expect(yawTowards(HERE, at(-1, 0))).toBeCloseTo(Math.PI / 2);
    expect(angleBetween(3, -3)).toBeCloseTo(2 * Math.PI - 6);
  });

  it('is the candidate nearest to the crosshair, within reach and ahead', () => {
    const [front, aside, behind, far, above] = [at(0.2, -3), at(1, -1), at(0, 1), at(0, -5), at(0, -1, 6)];
    expect(nearestToCrosshair(HERE, 0, [aside, front, behind, far, above], 4, 1)).toBe(front);
    expect(nearestToCrosshair(HERE, 0, [behind, far, above], 4, 1)).toBeNull();
    expect(nearestToCrosshair(HERE, Math.PI, [front, behind], 4, 1)).toBe(behind);
  });

  it("includes a candidate at the player's own position", () => {
    expect(nearestToCrosshair(HERE, 0, [at(0, 0.2)], 4, 1)).not.toBeNull();
  });
});

describe('walls', () => {
  // A house from x = -2 to 2 and z = -12 to -8, with a door towards the well.
  const house = (x: number, y: number, z: number) =>
    y < 3 && Math.max(Math.abs(x), Math.abs(z + 10)) === 2 && !(x === 0 && z === -8);

  it('hide a goblin from a strike, unless they are low', () => {
    expect(wallBetween(at(1.5, -6.5), at(1.5, -9), house)).toMatchObject({ x: 1, z: -8 });
    expect(wallBetween(at(0.5, -6.5), at(0.5, -9), house)).toBeNull();
    expect(wallBetween(at(1.5, -6.5), at(1.5, -9), (x, y, z) => y < 1 && house(x, y, z))).toBeNull();
  });

  it('are jumped only if they are one block high, and right ahead', () => {
    const wall = (height: number) => (_x: number, y: number, z: number) => y < height && z < -1;
    expect(isStepAhead(at(0, -0.6), 0, wall(1))).toBe(true);
    expect(isStepAhead(at(0, -0.6), 0, wall(2))).toBe(false);
    expect(isStepAhead(at(0, -0.6), Math.PI, wall(1))).toBe(false);
  });

  it('are passed by a player who follows the arrow', () => {
    const goal = at(0.5, -40);
    let me = at(0.5, 0);
    for (let step = 0; step < 220; step++) {
      me = pointAhead(me, yawAround(me, goal, house), 0.2);
      expect(Math.max(Math.abs(me.x - 0.5), Math.abs(me.z + 9.5))).toBeGreaterThan(2.5);
    }
    expect(distanceBetween(me, goal)).toBeLessThan(1);
  });

  it('do not turn the arrow from a goal inside them', () => {
    expect(yawAround(at(8, -10), at(0, -10), house)).toBeCloseTo(Math.PI / 2);
  });
});

describe('names', () => {
  it('show only for the nearer of two NPCs in one direction', () => {
    const [near, behindIt, aside, far] = [at(0, -3), at(0.5, -9), at(4, -9), at(-30, 0)];
    expect(spreadByAngle(HERE, [behindIt, far, aside, near], 18, 0.2)).toEqual([near, aside]);
  });
});

describe('sound', () => {
  it('comes from its side, and fades with distance', () => {
    expect(hear(HERE, 0, at(10, 0)).pan).toBeCloseTo(1);
    expect(hear(HERE, Math.PI, at(10, 0)).pan).toBeCloseTo(-1);
    expect(hear(HERE, Math.PI / 2, at(0, -10)).pan).toBeCloseTo(1);
    expect(hear(HERE, 0, HERE)).toEqual({ gain: 1, pan: 0 });
    expect(hear(HERE, 0, at(0, 18)).gain).toBeCloseTo(0.25);
    expect(hear(HERE, 0, at(0, 100)).gain).toBe(0);
  });

  it('keeps its settings', () => {
    expect(parseSettings('{"volume":0,"isMuted":true}')).toMatchObject({ volume: 0, isMuted: true });
    expect(parseSettings('{"volume":7}').volume).toBe(0.7);
  });

  it('finds a block by the key of its row', () => {
    expect(blockOf(((2n ** 23n - 3n) << 40n) | ((2n ** 23n + 17n) << 16n) | 21n)).toEqual({ x: -3, y: 21, z: 17 });
  });
});

describe('outfits', () => {
  it('differ for each kind', () => {
    const kinds = ['player', 'settler', 'smith', 'baker', 'farmer', 'mason', 'guard', 'traveller', 'pilgrim', 'goblin'];
    expect(new Set(kinds.map((kind) => JSON.stringify(outfitOf(kind, 'a')))).size).toBe(kinds.length);
    expect(outfitOf('bot', 'a')).toEqual(outfitOf('settler', 'a'));
  });
});

describe('particles', () => {
  it('cost no draw call once they have faded, however many there were', () => {
    const particles = new Particles();
    for (let i = 0; i < 100; i++) particles.emit('slain', HERE);
    particles.draw(0.1);
    expect(particles.points.visible).toBe(true);
    for (let i = 0; i < 10; i++) particles.draw(0.1);
    expect(particles.points.visible).toBe(false);
  });
});
