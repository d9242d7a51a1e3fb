import type { World } from '/egregore.js';
import { blockOf } from './blocks';
import type { Point } from './facing';
import type { Sound } from './sound';

const STEP_BLOCKS = 1.9;
/** As `MoveFlags` of the engine has it. */
const GROUNDED = 1;
/** An older row is a block that has only come into sight. */
const FRESH_MS = 1500;
const ANIMAL_BLOCKS = 12;

/** The sounds that no event announces: steps, blocks, birds by day, crickets and goblins at night. */
export class Soundscape {
  private readonly world: World;
  private readonly sound: Sound;
  private readonly lastStep = { x: 0, z: 0 };
  private animalAtMs = 0;
  private growlAtMs = 0;

  constructor(world: World, sound: Sound) {
    [this.world, this.sound] = [world, sound];
    world.blocks.onChange((now, before) => {
      // The server's confirmation repeats what was predicted.
      if (now && now.kind !== before?.kind && world.timeMs - Number(now.changed) < FRESH_MS)
        sound.play(now.kind === 'Air' ? 'dig' : 'place', blockOf(now.at));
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
      const angle = Math.random() * 2 * Math.PI;
      const at = { x: me.x + ANIMAL_BLOCKS * Math.sin(angle), y: me.y, z: me.z + ANIMAL_BLOCKS * Math.cos(angle) };
      sound.play(night > 0.5 ? 'cricket' : 'bird', at);
    }
    if (goblins.length > 0 && nowMs > this.growlAtMs) {
      this.growlAtMs = nowMs + 1500 + 2000 * Math.random();
      sound.play('growl', goblins[Math.floor(Math.random() * goblins.length)]);
    }
  }
}
