// What the page derives from the tables. Each function works on the live world and on a replay.
import type { Game, Player, Replay, World } from 'egregore';
import type { Pose } from './bean';

/** These two match the rules. */
const TICKS_PER_SECOND = 30;
export const SHOVE_COOLDOWN_MS = 1500;

export interface Runner {
  racer: Game.Racer;
  player: Player;
}

export const secondsLeft = (race: Game.Race) => race.ticksLeft / TICKS_PER_SECOND;

export function ordinal(place: number) {
  const isTeen = place > 10 && place < 20;
  return `${place}${isTeen ? 'th' : (['st', 'nd', 'rd'][(place % 10) - 1] ?? 'th')}`;
}

/** The racers who have finished, and then the others by how far they have come. */
export function runnersOf(source: World | Replay): Runner[] {
  return source.players
    .flatMap((player) => {
      const racer = source.racers.get(player.id);
      return racer ? [{ racer, player }] : [];
    })
    .sort((a, b) => (a.racer.place || 99) - (b.racer.place || 99) || a.player.z - b.player.z);
}

/** With more people than this, names would hide the racers. */
export const NAMED_PEOPLE_MAX = 12;

/** By points, in the order that decides the crown. */
export const standingsOf = (world: World) =>
  [...world.racers].sort((a, b) => b.points - a.points || a.place - b.place || a.seat - b.seat);

export function poseOf({ racer, player }: Runner, race: Game.Race, self: string): Pose {
  const isOwn = player.id === self;
  return {
    seat: racer.seat,
    at: player,
    velocity: { x: player.rawVelocityX / 256, y: player.rawVelocityY / 256, z: player.rawVelocityZ / 256 },
    tag: isOwn ? 'YOU' : racer.isBot ? '' : player.name,
    isOwn,
    // A bump in the floor is no jump.
    isInAir: player.airMs > 100 || (player.airMs > 0 && player.rawVelocityY > 3 * 256),
    // The rules also stun racers to hold them at the start.
    isStunned: player.stunMs > 0 && race.phase === 'Running' && player.airMs > 0,
    cheers: racer.place > 0,
  };
}
