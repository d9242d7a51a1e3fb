// Writes the pages' TypeScript for the schemas of the engine and the modules. The npm scripts run this first; its
// output is not committed. It reads only the subset of the schema language that these files use, so that building
// needs no flatc. The tests compare the results with flatc and with the server's bytes.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { posix } from 'node:path';
import { MODULES } from './modules.mjs';

const SCHEMAS = {
  'src/wire/egregore_generated.ts': '../src/Egregore.Protocol/egregore.fbs',
  'src/client/shared_generated.ts': '../modules/SharedState/Egregore.SharedState/shared.fbs',
};
for (const { name, schemas } of MODULES) {
  const folder = `../modules/${name}/web`;
  for (const schema of schemas)
    SCHEMAS[`${folder}/${posix.basename(schema, '.fbs')}_generated.ts`] = posix.join(folder, schema);
}
const FRAME = '../src/Egregore.Browser/Format/FrameFormat.cs';
const NEIGHBOUR = '../src/Egregore.Client.Core/Replication/Neighbour.cs';

const SIZES = {
  bool: 1,
  byte: 1,
  ubyte: 1,
  short: 2,
  ushort: 2,
  int: 4,
  uint: 4,
  float: 4,
  long: 8,
  ulong: 8,
  double: 8,
};

/** For each type of a frame's fields: its size, and the expression that reads it. */
const FRAME_TYPES = {
  bool: [1, 'view.getUint8(#) !== 0'],
  RefusalCode: [1, 'view.getUint8(#)'],
  NeighbourPath: [1, 'view.getUint8(#)'],
  int: [4, 'view.getInt32(#, true)'],
  uint: [4, 'view.getUint32(#, true)'],
  float: [4, 'view.getFloat32(#, true)'],
  double: [8, 'view.getFloat64(#, true)'],
  PeerId: [16, "fixedValue('peer').read(view, #) as string"],
};

const urlOf = (path) => new URL(path, import.meta.url);
const read = (path) => readFileSync(urlOf(path), 'utf8').replaceAll(/\/\/.*/g, '');
const camelCase = (name) => name.replaceAll(/_(.)/g, (_, next) => next.toUpperCase());

function fail(message) {
  throw new Error(`generate.mjs: ${message}`);
}

function write(path, source, lines) {
  const text = [`// @ts-nocheck: generate.mjs writes this from ${source}, with enums.`, ...lines, ''].join('\n');
  if (!existsSync(urlOf(path)) || readFileSync(urlOf(path), 'utf8') !== text) writeFileSync(urlOf(path), text);
}

function fieldsOf(body) {
  const declarations = body.split(';').map((text) => text.trim());
  return declarations.filter(Boolean).map((text) => {
    const [, name, type, initial, attributes] =
      /^(\w+)\s*:\s*(\w+|\[\w+\])(?:\s*=\s*([\w.-]+))?(?:\s*\((required|deprecated)\))?$/.exec(text) ??
      fail(`the field "${text}" is not supported`);
    return { name: camelCase(name), type, initial, isDeprecated: attributes === 'deprecated' };
  });
}

/** A type as TypeScript names it, and as `RowFormat` describes it. */
function typeOf(name, types) {
  if (name.startsWith('[')) {
    const [item, description] = typeOf(name.slice(1, -1), types);
    const list = description === "'ubyte'" ? 'Uint8Array<ArrayBuffer>' : `NonNullable<${item}>[]`;
    return [list, `{ vector: ${description} }`];
  }
  if (name === 'string' || name in SIZES)
    return [{ string: 'string', bool: 'boolean', long: 'bigint', ulong: 'bigint' }[name] ?? 'number', `'${name}'`];

  const { kind, base, body } = types.get(name) ?? fail(`the type ${name} is unknown`);
  if (kind === 'enum') return [name, `'${base}'`];
  return kind === 'table' ? [`${name} | null`, name] : structOf(fieldsOf(body), types);
}

function structOf(fields, types) {
  if (fields.map(({ name, type }) => `${name}:${type}`).join() === 'high:ulong,low:ulong')
    return ['string | null', "'peer'"];
  let [size, align] = [0, 1];
  const parts = fields.map(({ name, type }) => {
    const [value, description] = typeOf(type, types);
    const bytes =
      description === "'peer'" ? 16 : (SIZES[description.slice(1, -1)] ?? fail(`${name} is a nested struct`));
    const boundary = Math.min(bytes, 8);
    const offset = Math.ceil(size / boundary) * boundary;
    [size, align] = [offset + bytes, Math.max(align, boundary)];
    return [`${name}: ${value}`, `{ name: '${name}', type: ${description}, offset: ${offset} }`];
  });
  return [
    `{ ${parts.map(([value]) => value).join('; ')} }`,
    `{ struct: [${parts.map(([, description]) => description).join(', ')}], size: ${Math.ceil(size / align) * align} }`,
  ];
}

/** A table has the tag of a union, but not its value. `NAMEWith(member)` is the same table with that value. */
function tableOf(name, body, types) {
  const [values, descriptions, variants] = [[], [], []];
  let nextId = 0;
  for (const field of fieldsOf(body)) {
    const id = nextId++;
    if (field.isDeprecated) continue;
    if (types.get(field.type)?.kind === 'union') {
      values.push(`${field.name}Type: ${field.type};`);
      descriptions.push(`{ name: '${field.name}Type', id: ${id}, type: 'ubyte' }`);
      variants.push(
        `export const ${name}With = <T>(type: Table<T>): Table<${name} & { ${field.name}: T | null }> =>`,
        `  table(() => [...${name}.table, { name: '${field.name}', id: ${nextId++}, type }]);`,
      );
      continue;
    }
    const [value, description] = typeOf(field.type, types);
    if (field.initial && types.has(field.type)) fail(`${name}.${field.name} is an enum with a default`);
    values.push(`${field.name}: ${value}${field.initial === 'null' ? ' | null' : ''};`);
    const initial = field.initial ? `, default: '${field.initial}'` : '';
    descriptions.push(`{ name: '${field.name}', id: ${id}, type: ${description}${initial} }`);
  }
  return [
    `export interface ${name} { ${values.join(' ')} }`,
    `export const ${name}: Table<${name}> = /* @__PURE__ */ table(() => [${descriptions.join(', ')}]);`,
    ...variants,
  ];
}

for (const [path, schema] of Object.entries(SCHEMAS)) {
  const found = read(schema).matchAll(/\b(enum|union|struct|table) (\w+)(?: : (\w+))?(?: \(public\))? \{([^}]*)\}/g);
  const types = new Map([...found].map(([, kind, name, base, body]) => [name, { kind, base, body }]));
  const source = path.startsWith('src/') ? posix.relative(posix.dirname(path), 'src') : '@web/src';
  write(path, schema, [
    `import { table, type Table } from '${source}/wire/table';`,
    ...[...types].flatMap(([name, { kind, body }]) => {
      if (kind === 'table') return tableOf(name, body, types);
      return kind === 'struct' ? [] : `export enum ${name} {${kind === 'union' ? ' None,' : ''}${body}}`;
    }),
  ]);
}

const enums = (read(FRAME) + read(NEIGHBOUR)).matchAll(/enum (RecordType|NeighbourPath) : byte\s*(\{[^}]*\})/g);
const heads = read(FRAME).matchAll(/(Pack = 1\)\]\s*)?internal struct (\w+)Head\s*\{([^}]*)\}/g);
write('src/runtime/frame_generated.ts', FRAME, [
  "import { fixedValue } from '../client/values';",
  ...[...enums].map(([, name, body]) => `export enum ${name} ${body}`),
  ...[...heads].flatMap(([, isPacked, head, body]) => {
    if (!isPacked) fail(`${head}Head needs Pack = 1`);
    let size = 0;
    const fields = [...body.matchAll(/(\w+) (\w)(\w*);/g)].map(([, type, first, rest]) => {
      const [bytes, reader] = FRAME_TYPES[type] ?? fail(`add a reader for ${type}`);
      size += bytes;
      return `${first.toLowerCase()}${rest}: ${reader.replace('#', `at + ${size - bytes}`)}`;
    });
    return [
      `export const ${head.replaceAll(/\B[A-Z]/g, '_$&').toUpperCase()}_HEAD_BYTES = ${size};`,
      `export const read${head}Head = (view: DataView, at = 0) => ({ ${fields.join(', ')} });`,
    ];
  }),
]);
