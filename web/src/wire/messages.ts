// The messages that every page exchanges with the server. Unlike the generated tables, these have only the fields that
// pages use, which keeps the first download small. test/messages.test.ts compares them with the schema.
import type { Field, FieldType } from '../client/description';
import { RowFormat, type Row } from '../client/rows';

/** A table's fields in the order of the schema. Null skips a field that pages do not use. */
type Shape = Record<string, FieldType | null>;

type Value<T> = T extends 'string' | 'peer'
  ? string
  : T extends 'bool'
    ? boolean
    : T extends 'long' | 'ulong'
      ? bigint
      : T extends { vector: 'ubyte' }
        ? Uint8Array
        : T extends { vector: { read(bytes: Uint8Array): infer Table } }
          ? Table[]
          : T extends { vector: infer Item }
            ? Value<Item>[]
            : number;

type Values<S> = { -readonly [Name in keyof S as S[Name] extends null ? never : Name]: Value<S[Name]> };

export interface Message<S> {
  readonly table: Field[];
  read(bytes: Uint8Array): Values<S>;
  /** Fields that are left out get their defaults. */
  write(values: Partial<Values<S>>): Uint8Array;
}

/** What reading a message returns. */
export type Read<M extends { read(bytes: Uint8Array): unknown }> = ReturnType<M['read']>;

export function message<const S extends Shape>(shape: S): Message<S> {
  const table = Object.entries(shape).flatMap(([name, type], id) => (type ? [{ name, id, type }] : []));
  const format = new RowFormat(table);
  return {
    table,
    read: (bytes) => format.read(bytes) as Values<S>,
    write: (values) => format.write(format.valuesOf(values as Row), true),
  };
}

export const bytes = { vector: 'ubyte' } as const;
const position = { x: 'length', y: 'length', z: 'length' } as const;

export { Envelope, envelope } from './envelope';

export const Hello = message({
  ticket: 'string',
  protocol: 'ushort',
  game: 'string',
  session: 'ulong',
  name: 'string',
  motion: null,
  schemas: null,
  options: bytes,
  isSpectator: 'bool',
  player: 'peer',
  isThin: 'bool',
});

export const Welcome = message({
  session: 'ulong',
  peer: null,
  world: null,
  game: null,
  seed: null,
  tickRateHz: null,
  time: 'ulong',
  transaction: null,
  iceServers: null,
  state: null,
  turnUsername: null,
  turnPassword: null,
  connectionId: null,
  callsPerSecond: 'ushort',
  messagesPerSecond: null,
  bytesPerSecond: 'uint',
  argumentBytesMax: 'uint',
  links: 'ubyte',
  stunPort: null,
  stateTick: 'long',
  filtersChat: 'bool',
});

export const Refusal = message({ code: 'ubyte', text: 'string', sequence: null, target: 'peer' });
export const Handoff = message({ path: 'string', ticket: 'string', node: 'string', isAhead: 'bool' });
export const Ping = message({
  id: 'uint',
  sent: 'ulong',
  rttMs: 'ushort',
  viewMs: 'ushort',
  linked: null,
  delayMs: 'ushort',
});
export const Pong = message({ id: 'uint', sent: 'ulong', received: 'ulong' });
export const PeerLeave = message({ peer: 'peer', reason: 'string' });
export const Vote = message({ peer: 'peer', offence: 'ubyte', reason: 'string' });
export const ModuleMessage = message({ name: 'string', body: bytes });

export const CallRequest = message({
  request: 'uint',
  reducer: 'string',
  arguments: bytes,
  tick: 'uint',
  seen: null,
  size: 'uint',
});
export const Piece = message({ request: 'uint', start: 'int', end: 'int', bytes });
export const CallResult = message({
  request: 'uint',
  transaction: 'ulong',
  code: 'ubyte',
  text: 'string',
  value: bytes,
});

export const Neighbour = message({
  peer: 'peer',
  name: 'string',
  handle: 'ushort',
  ...position,
  isBot: 'bool',
  isThin: 'bool',
});
export const Neighbours = message({ peers: { vector: Neighbour }, left: { vector: 'ushort' } });
export const OwnState = message({
  tick: 'long',
  state: bytes,
  ...position,
  velocityX: 'length',
  velocityY: 'length',
  velocityZ: 'length',
});
export const Camera = message(position);
