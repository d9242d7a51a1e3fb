// For ForwardedRowTests.cs: applies the forwarded deltas on standard input, and prints the rows.
import { json } from 'node:stream/consumers';
import { runnerImport } from 'vite';

const { ForwardedRows } = (await runnerImport('./src/runtime/forwarded.ts')).module;
const { game, deltas } = await json(process.stdin);
const rows = new Map();
const forwarded = new ForwardedRows(game, {
  row: (_, row, exists) => (exists ? rows.set(row.id, row) : rows.delete(row.id)),
});
for (const delta of deltas) forwarded.onDelta(Uint8Array.from(Buffer.from(delta, 'base64')), false);
process.stdout.write(JSON.stringify([...rows.values()]));
