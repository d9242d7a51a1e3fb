// For the integration tests' ValueTests.cs: reads rows as a page does, and writes each as a call of `put_TABLE`.
import assert from 'node:assert/strict';
import { json } from 'node:stream/consumers';
import { runnerImport } from 'vite';

const { RowFormat } = (await runnerImport('./src/client/rows.ts')).module;
const { Table } = (await runnerImport('./src/client/table.ts')).module;
const { game, rows } = await json(process.stdin);
const calls = [];
for (const [name, encoded] of Object.entries(rows)) {
  const { key, fields } = game.tables.find((table) => table.name === name);
  const reducer = game.reducers.find((reducer) => reducer.name === `put_${name}`);
  const read = () => encoded.map((row) => new RowFormat(fields).read(new Uint8Array(Buffer.from(row, 'base64'))));
  const table = new Table(key);
  for (const row of [...read(), ...read()]) table.change(row, true);
  assert.equal(table.size, encoded.length);
  for (const row of read()) {
    assert.notEqual(row.mood, 'Cross');
    const bytes = new RowFormat(reducer.arguments).write(Object.values(table.get(row[key])));
    calls.push([reducer.name, Buffer.from(bytes).toString('base64')]);
    table.change(row, false);
  }
  assert.equal(table.size, 0);
}
process.stdout.write(JSON.stringify(calls));
