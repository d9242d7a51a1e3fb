import type { World } from '/egregore.js';
import { blockOf } from './blocks';
import { pointAhead, type Point } from './facing';
import type { Particles } from './particles';
import type { Sound } from './sound';

const STEP_BLOCKS = 1.9;
/** Matches the engine's `MoveFlags`. */
const GROUNDED = 1;
/** A row older than this is not a new change: its block has only just come into view. */
const FRESH_MS = 1500;
const ANIMAL_BLOCKS = 12;

/**
 * Effects that no event triggers: footsteps, block changes, birds by day, and crickets, fireflies and growls at night.
 */
export class Ambience {
  private readonly world: World;
  private readonly sound: Sound;
  private readonly particles: Particles;
  private readonly lastStep = { x: 0, z: 0 };
  private animalAtMs = 0;
  private growlAtMs = 0;

  constructor(world: World, sound: Sound, particles: Particles) {
    [this.world, this.sound, this.particles] = [world, sound, particles];
    world.blocks.onChange((now, before) => {
      // The server's confirmation repeats what was predicted.
      if (!now || now.kind === before?.kind || world.timeMs - Number(now.changed) >= FRESH_MS) return;
      const { x, y, z } = blockOf(now.at);
      const middle = { x: x + 0.5, y: y + 0.5, z: z + 0.5 };
      sound.play(now.kind === 'Air' ? 'dig' : 'place', middle);
      if (now.kind === 'Air') particles.emit('dust', middle);
    });
  }

  update(nowMs: number, night: number, goblins: readonly Point[]): void {
    const { sound, lastStep } = this;
    const { me } = this.world;
    if (me.flags & GROUNDED && Math.hypot(me.x - lastStep.x, me.z - lastStep.z) > STEP_BLOCKS) {
      Object.assign(lastStep, { x: me.x, z: me.z });
      sound.play('step', me);
    }
    if (nowMs > this.animalAtMs) {
      this.animalAtMs = nowMs + (night > 0.5 ? 900 : 3000) * (1 + 2 * Math.random());
      sound.play(night > 0.5 ? 'cricket' : 'bird', around(me, ANIMAL_BLOCKS));
    }
    if (night > 0.5) this.particles.emit('firefly', around(me, ANIMAL_BLOCKS * (0.5 + Math.random())));
    if (goblins.length > 0 && nowMs > this.growlAtMs) {
      this.growlAtMs = nowMs + 1500 + 2000 * Math.random();
      sound.play('growl', goblins[Math.floor(Math.random() * goblins.length)]);
    }
  }
}

/** A random point on a circle. */
function around(middle: Point, blocks: number): Point {
  return pointAhead(middle, Math.random() * 2 * Math.PI, blocks);
}
