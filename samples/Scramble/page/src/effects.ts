import type { World } from 'egregore';
import { toast } from './dom';
import { shout } from './hud';
import { confetti, puffs } from './particles';
import { ordinal } from './race';
import { play } from './sound';
import { camera, SEA_Y } from './stage';
import { GOLD } from './themes';
import type { View } from './view';

/** Sounds of other racers fade out at this distance from the camera. */
const EARSHOT = 26;

/** Turns the game's events into sounds and particles. */
export function playEvents(world: World, view: View) {
  const isOwn = (seat: number) => world.racers.get(world.self)?.seat === seat;

  // A stunt plays as soon as it is predicted. It is so short that it need not stop if a rollback cancels it.
  world.onStunt(({ seat, deed }) => {
    const bean = view.beanOf(seat);
    if (!bean || !['Lobby', 'Running'].includes(world.races.get(0)?.phase ?? '')) return;
    // The bean is still where the last frame has drawn it, even after a fall.
    const { x, y, z } = bean.position;
    const volume = isOwn(seat) ? 1 : 0.5 * (1 - camera.position.distanceTo(bean.position) / EARSHOT);
    if (deed === 'Shove') {
      bean.lunge();
      play('shove', volume);
    } else if (deed === 'Shoved') {
      puffs.burst({ x, y: y + 1, z }, 12, 7, [GOLD, 'white']);
      play('shoved', volume);
    } else if (deed === 'Bounce') {
      puffs.burst({ x, y, z }, 12, 8, ['#7dffb5', 'white']);
      play('bounce', volume);
    } else if (deed === 'Fall') {
      puffs.burst({ x, y: SEA_Y, z }, 20, 11, ['white']);
      play('fall', volume);
    } else if (deed === 'Checkpoint' && isOwn(seat)) {
      confetti.burst({ x, y: y + 1.5, z: z - 3 }, 25, 8);
      play('checkpoint');
      toast('Checkpoint!', 1.2);
    }
  });

  // A finish waits for the server.
  world.onFinish(({ seat, place }) => {
    const bean = view.beanOf(seat);
    if (bean) confetti.burst(bean.position, isOwn(seat) ? 150 : 30, 16);
    if (isOwn(seat)) {
      shout(`${ordinal(place)} place!`, 2);
      play('finish');
    } else if (place === 1) {
      toast(`${world.nameOf(world.racers.find((racer) => racer.seat === seat)?.player ?? '')} has finished. Hurry!`, 3);
    }
  });
}
