import { camelCase, type FixedField, type MotionDescription } from './description';
import { NeighbourPath, PLAYER_HEAD_BYTES, readPlayerHead } from './frame_generated';
import { clamped, fixedValue } from './values';

const WAYS = {
  [NeighbourPath.Direct]: 'direct',
  [NeighbourPath.Relay]: 'relay',
  [NeighbourPath.Truth]: 'server',
  [NeighbourPath.RelayedPosition]: 'others',
} as const satisfies Record<(typeof NeighbourPath)[keyof typeof NeighbourPath], string>;

/**
 * A player in sight: the same object from frame to frame. It also has what the game's state and input are made of;
 * where names clash, the place counts first, then the state.
 */
export interface Player {
  /** 32 hexadecimal digits, as in tables. */
  readonly id: string;
  name: string;
  /** The place in the game's units. */
  x: number;
  y: number;
  z: number;
  /**
   * How the newest word of the player came: from browser to browser, through the server, from the server itself, or
   * from others who hear the player.
   */
  way: (typeof WAYS)[keyof typeof WAYS] | null;
  /** Round trip by that way; null while it is unknown, and for the own player. */
  latencyMs: number | null;
  /** Nothing was heard of the player for a second. */
  isStale: boolean;
  /** The player broke the rules within the last two seconds, and is shown where they allow. */
  isCorrected: boolean;
  [field: string]: unknown;
}

/** What every player has: the game's own fields of these names are left out. */
const OWN = ['id', 'name', 'x', 'y', 'z', 'way', 'latencyMs', 'isStale', 'isCorrected'];

/** Those in sight, read from each frame. */
export class Players {
  /** All, the own player first. A spectator is not among them. */
  readonly all: Player[] = [];
  readonly me: Player;
  private readonly motion: MotionDescription;
  private readonly isSpectator: boolean;
  private readonly known = new Map<number, Player>();
  private readonly fields: readonly { name: string; read: (view: DataView, at: number) => unknown; at: number }[];

  constructor(motion: MotionDescription, id: string, name: string, isSpectator = false) {
    this.motion = motion;
    this.isSpectator = isSpectator;
    this.me = newPlayer(id, name);
    this.known.set(0, this.me);
    const fields = new Map<string, (typeof this.fields)[number]>();
    const add = ({ name: field, type, offset }: FixedField, start: number) => {
      const key = camelCase(field);
      const at = start + offset;
      if (!OWN.includes(key)) fields.set(key, { name: key, read: fixedValue(type).read, at });
    };
    for (const field of motion.input) add(field, PLAYER_HEAD_BYTES + motion.stateBytes);
    for (const field of motion.state) add(field, PLAYER_HEAD_BYTES);
    this.fields = [...fields.values()];
  }

  introduce(handle: number, id: string, name: string): void {
    const player = this.known.get(handle);
    if (player) player.name = name;
    else this.known.set(handle, newPlayer(id, name));
  }

  /** Reads a players record; gives who came and who went. */
  read(view: DataView): { came: Player[]; went: Player[] } {
    const size = PLAYER_HEAD_BYTES + this.motion.stateBytes + this.motion.inputBytes;
    const before = new Set(this.all);
    const came: Player[] = [];
    this.all.length = 0;
    for (let at = 0; at + size <= view.byteLength; at += size) {
      const head = readPlayerHead(view, at);
      const player = this.known.get(head.handle)!;
      player.x = head.x;
      player.y = head.y;
      player.z = head.z;
      if (player !== this.me) {
        player.latencyMs = head.rttMs < 0 ? null : head.rttMs;
        player.way = WAYS[head.path as keyof typeof WAYS];
        player.isStale = head.isStale;
        player.isCorrected = head.isCorrected;
      }
      for (const field of this.fields) player[field.name] = field.read(view, at + field.at);
      if (!before.delete(player) && player !== this.me) came.push(player);
      if (player !== this.me || !this.isSpectator) this.all.push(player);
    }
    if (before.size === 0) return { came, went: [] };
    for (const [handle, player] of this.known) if (before.has(player)) this.known.delete(handle);
    return { came, went: [...before] };
  }
}

function newPlayer(id: string, name: string): Player {
  return { id, name, x: 0, y: 0, z: 0, way: null, latencyMs: null, isStale: false, isCorrected: false };
}

/** Writes what a player wants: numbers that the motion's input can hold, and 0 for what is not said. */
export function inputWriter(motion: MotionDescription): (input: Record<string, unknown>) => Uint8Array {
  const fields = new Map(
    motion.input.map(({ name, type, offset }) => [camelCase(name), { type, offset, value: fixedValue(type) }]),
  );
  return (input) => {
    const view = new DataView(new ArrayBuffer(motion.inputBytes));
    for (const [name, given] of Object.entries(input)) {
      const field = fields.get(name);
      if (!field)
        throw new TypeError(
          fields.size === 0
            ? 'Players of this game do not move.'
            : `Players of this game move by ${[...fields.keys()].join(', ')}, not ${name}.`,
        );
      field.value.write(view, field.offset, clamped(field.type, given), name);
    }
    return new Uint8Array(view.buffer);
  };
}
