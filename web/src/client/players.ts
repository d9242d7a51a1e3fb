import { toHex, viewOf } from '../interop/bytes';
import { camelCase, type FixedField, type MotionDescription } from './description';
import { clamped, fixedValue } from './values';

/** A position in the game's units. */
export type Point = { x: number; y: number; z: number };

export const distance = (a: Point, b: Point) => Math.hypot(a.x - b.x, a.y - b.y, a.z - b.z);

/**
 * A visible player. The object stays the same from frame to frame. It also has the fields of the game's motion state
 * and input; if names collide, the position wins, then the state.
 */
export interface Player {
  /** 32 hexadecimal digits, as in tables. */
  readonly id: string;
  name: string;
  /** The position, in the game's units. */
  x: number;
  y: number;
  z: number;
  /** The route of the player's latest update; null for the local player. */
  way: 'direct' | 'server' | null;
  /** The round-trip time on that route; null while it is unknown, and for the local player. */
  latencyMs: number | null;
  /** Whether no update about the player has arrived for a second. */
  isStale: boolean;
  /** Whether the player's direct inputs were forged or too fast in the last two seconds. */
  isCorrected: boolean;
  [field: string]: unknown;
}

/** The fields that describe a player's route, as they are for the local player. */
export const UNLINKED = { way: null, latencyMs: null, isStale: false, isCorrected: false };

/** A player in one frame. `state` is its motion state, followed by its last input. */
export type PlayerSample = Point & Pick<Player, 'id' | 'name' | keyof typeof UNLINKED> & { state: DataView };

/** The visible players. */
export class Players {
  /** The visible players, the local player first. A spectator is not among them. */
  readonly all: Player[] = [];
  readonly me: Player;
  readonly #isSpectator: boolean;
  readonly #fields = new Map<string, (state: DataView) => unknown>();
  #others = new Map<string, Player>();

  constructor(motion: MotionDescription, id: string, name: string, isSpectator = false) {
    this.#isSpectator = isSpectator;
    this.me = { id, name, x: 0, y: 0, z: 0, ...UNLINKED };
    const add = ({ name, type, offset }: FixedField, start: number) => {
      const [key, { read }] = [camelCase(name), fixedValue(type)];
      if (!(key in this.me)) this.#fields.set(key, (state) => read(state, start + offset));
    };
    for (const field of motion.input) add(field, motion.stateBytes);
    for (const field of motion.state) add(field, 0);
  }

  /** Applies a frame, and returns the players that have appeared and disappeared. */
  show(samples: readonly PlayerSample[]): { came: Player[]; went: Player[] } {
    const [before, came] = [this.#others, [] as Player[]];
    this.#others = new Map();
    this.all.length = 0;
    for (const { state, ...seen } of samples) {
      const isMe = seen.id === this.me.id;
      const player: Player = Object.assign(isMe ? this.me : (before.get(seen.id) ?? {}), seen);
      for (const [name, read] of this.#fields) player[name] = read(state);
      if (!isMe || !this.#isSpectator) this.all.push(player);
      if (isMe) continue;
      this.#others.set(seen.id, player);
      if (!before.delete(seen.id)) came.push(player);
    }
    return { came, went: [...before.values()] };
  }
}

/** The player of a public key: the one that its certificate names, or else its hash (`PeerId.FromPublicKey`). */
export async function playerId(key: Uint8Array): Promise<string> {
  const POINT_BYTES = 65;
  if (key.length > POINT_BYTES) return fixedValue('peer').read(viewOf(key), POINT_BYTES) as string;
  return toHex(new Uint8Array(await crypto.subtle.digest('SHA-256', key.slice()), 0, 16));
}

/** Returns a function that serializes an input. Values are clamped to their fields, and omitted fields are 0. */
export function inputWriter(motion: MotionDescription): (input: Record<string, unknown>) => Uint8Array {
  return (input) => {
    const view = new DataView(new ArrayBuffer(motion.inputBytes));
    const write = (fields: readonly FixedField[], values: object) => {
      const names = fields.map(({ name }) => camelCase(name));
      for (const [name, given] of Object.entries(values)) {
        const field = fields[names.indexOf(name)];
        if (!field)
          throw new TypeError(
            names.length
              ? `This game's input fields are ${names.join(', ')}, not ${name}.`
              : 'Players of this game do not move.',
          );
        const { type, offset } = field;
        if (!given) continue;
        if (typeof type === 'object' && 'struct' in type) write(type.struct, given);
        else fixedValue(type).write(view, offset, type === 'bool' || clamped(type, given), name);
      }
    };
    write(motion.input, input);
    return new Uint8Array(view.buffer);
  };
}
