import { camelCase, type Field, type FieldType } from '../client/description';

const FLOATS = ['float', 'double'];

/** A player who can be chosen as an argument. */
export interface PlayerChoice {
  peer: string;
  name: string;
}

/** The form control for a field. */
export type FieldControl =
  | { kind: 'check' | 'text' | 'number' | 'json' }
  /** The label for each value. */
  | { kind: 'choice'; choices: [value: string, text: string][] };

export function controlFor({ type, default: defaultValue }: Field, players: readonly PlayerChoice[]): FieldControl {
  const none: [string, string][] = defaultValue === 'null' ? [['', '–']] : [];
  if (type === 'peer') return { kind: 'choice', choices: [['', 'nobody'], ...players.map(choiceOf)] };
  if (type === 'bool') return none.length > 0 ? { kind: 'choice', choices: [...none, ...both()] } : { kind: 'check' };
  if (type === 'string') return { kind: 'text' };
  if (typeof type === 'string') return { kind: 'number' };
  if ('enum' in type) return { kind: 'choice', choices: [...none, ...Object.keys(type.enum).map(same)] };
  return { kind: 'json' };
}

/** Parses a form's text into a reducer argument. Throws an error with a message for the user if it is invalid. */
export function argumentOf({ name, type, default: defaultValue }: Field, text: string): unknown {
  if (type === 'string') return text;
  if (type === 'peer') return text || null;
  if (text === '' && defaultValue === 'null') return null;
  if (type === 'bool') return text === 'true';
  if (typeof type === 'string') return numberOf(type, name, text);
  if ('enum' in type) return text;
  try {
    const value: unknown = JSON.parse(text);
    return isBytes(type) && Array.isArray(value) ? Uint8Array.from(value as number[]) : value;
  } catch {
    throw new TypeError(`${name} must be JSON, such as ${exampleOf(type)}.`);
  }
}

/** An example value, for a field that is entered as JSON. */
export function exampleOf(type: FieldType): string {
  if (type === 'peer') return 'null';
  if (typeof type === 'string') return type === 'string' ? '"…"' : type === 'bool' ? 'true' : '0';
  if ('enum' in type) return JSON.stringify(Object.keys(type.enum)[0]);
  if ('vector' in type) return `[${exampleOf(type.vector)}]`;
  return `{${type.struct.map((part) => `"${camelCase(part.name)}": ${exampleOf(part.type)}`).join(', ')}}`;
}

function numberOf(type: string, name: string, text: string): number | bigint {
  if (text.trim() === '' || Number.isNaN(Number(text))) throw new TypeError(`${name} must be a number.`);
  // Integers are parsed as bigints, because a JavaScript number would round 64-bit values.
  return FLOATS.includes(type) || !/^-?\d+$/.test(text.trim()) ? Number(text) : BigInt(text.trim());
}

const isBytes = (type: FieldType) => typeof type === 'object' && 'vector' in type && type.vector === 'ubyte';
const choiceOf = ({ peer, name }: PlayerChoice): [string, string] => [peer, name || peer.slice(0, 6)];
const same = (name: string): [string, string] => [name, name];
const both = () => ['false', 'true'].map(same);
