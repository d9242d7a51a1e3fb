import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { camelCase } from '../src/client/description';
import type { FieldType } from '../src/client/description';
import { Takeover } from '../src/runtime/takeover';
import * as wire from '../src/wire/messages';

const SCHEMA = readFileSync(new URL('../../src/Egregore.Protocol/egregore.fbs', import.meta.url), 'utf8').replace(
  /\/\/.*/g,
  '',
);
const ENUMS = new Map(Array.from(SCHEMA.matchAll(/enum (\w+) : (\w+)/g), ([, name, base]) => [name, base]));
const MESSAGES = Object.entries({ ...wire, Takeover }).flatMap(([name, one]) =>
  'table' in one ? [{ name, table: one.table }] : [],
);

function inSchema(type: FieldType | { table: unknown }): string {
  if (typeof type === 'string') return type === 'peer' ? 'PeerId' : type === 'length' ? 'int' : type;
  if ('vector' in type) return `[${inSchema(type.vector)}]`;
  return MESSAGES.find(({ table }) => 'table' in type && table === type.table)!.name;
}

it.each(MESSAGES)('$name has the fields of the schema', ({ name, table }) => {
  const body = new RegExp(`table ${name} {([^}]*)}`).exec(SCHEMA)![1]!;
  const declared = Array.from(
    body.matchAll(/(\w+): ([\w[\]]+)/g),
    ([, field, type]) => `${camelCase(field!)}: ${ENUMS.get(type) ?? type}`,
  );
  expect(table.map(({ name, type }) => `${name}: ${inSchema(type)}`)).toEqual(table.map(({ id }) => declared[id]));
});
