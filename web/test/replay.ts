// Plays a conversation to the thin client, as the integration tests' Conversations/Replay.cs does to the C# one.
import assert from 'node:assert/strict';
import { inspect } from 'node:util';
import type { CoreHost, Identity } from '../src/client/core';
import type { GameDescription } from '../src/client/description';
import { playerId } from '../src/client/players';
import { RowFormat } from '../src/client/rows';
import { fromBase64, toBase64 } from '../src/interop/bytes';
import { canTakeOver, writeTakeover } from '../src/runtime/takeover';
import { ThinCore } from '../src/thin/core';
import { Kind, RefusalCode } from '../src/wire/egregore_generated';
import { CallRequest, Envelope, Hello, Piece } from '../src/wire/messages';

export interface Conversation {
  name: string;
  key: string;
  steps: { atMs: number; what: string; bytes: string; then: string[] }[];
}

/** Throws at the first difference. Returns what .NET would take over after some of the steps. */
export async function replay(game: GameDescription, { name, key, steps }: Conversation) {
  const self = await playerId(fromBase64(key));
  const identity: Identity = { game, self, name: 'Ada', room: null, isSpectator: false, roomOptions: new Uint8Array() };
  const [lines, switches] = [[] as string[], [] as object[]];
  let nowMs = 0;
  const core = new ThinCore(
    identity,
    loggingHost(game, lines, () => nowMs),
  );
  for (const [step, { atMs, what, bytes, then }] of steps.entries()) {
    nowMs = atMs;
    if (what === 'open') core.opened('ticket');
    else if (what === 'close') core.closed();
    else if (what === 'receive') receive(core, fromBase64(bytes), lines);
    else core.call(what.slice('call '.length), fromBase64(bytes));
    core.step(nowMs, new Uint8Array(game.motion.inputBytes));
    // A page sees all that one step causes in the same frame.
    const expected = then.map((line) => withDecodedRow(game, line)).sort();
    assert.deepEqual({ [`${name}, step ${step}`]: lines.splice(0).sort() }, { [`${name}, step ${step}`]: expected });
    if (step % 8 !== 0 || !canTakeOver(core)) continue;
    const [session, known] = writeTakeover(core, identity).map(toBase64);
    switches.push({ step, calls: core.calls.pending.size, session, known });
  }
  return switches;
}

function receive(core: ThinCore, bytes: Uint8Array, lines: string[]): void {
  const envelope = Envelope.read(bytes);
  core.receive(envelope, bytes);
  if (envelope.header.kind !== Kind.Snapshot) return;
  for (const { name, x, y, state } of core.visible.others.values())
    lines.push(`see ${name} ${x * 256} ${y * 256} ${toBase64(state!.subarray(0, -1))}`);
}

function loggingHost(game: GameDescription, lines: string[], now: () => number): CoreHost {
  const unexpected = (...values: unknown[]) => assert.fail(inspect(values));
  return {
    now,
    send(message) {
      const { header, payload } = Envelope.read(message);
      if (header.kind === Kind.Call) {
        const { request, reducer, size } = CallRequest.read(payload);
        lines.push(`send ${request} ${reducer}${size ? ` ${size}` : ''}`);
      } else if (header.kind === Kind.Piece) {
        const { request, start, bytes } = Piece.read(payload);
        lines.push(`piece ${request} ${start} ${toBase64(bytes)}`);
      } else if (header.kind === Kind.Hello) {
        const hello = Hello.read(payload);
        lines.push(`hello ${hello.game} ${hello.protocol} ${hello.session}`);
      }
    },
    row: (table, row, isThere) =>
      lines.push(`${isThere ? 'put' : 'delete'} ${game.tables[table]!.name} ${inspect(row)}`),
    settle: (request, code, text, value) =>
      lines.push(`settle ${request} ${RefusalCode[code]} ${text}${toBase64(value)}`),
    event: (event, body) => lines.push(`event ${event} ${toBase64(body)}`),
    said: (id, text) => lines.push(`said ${id} ${text}`),
    module: unexpected,
    notice: unexpected,
    giveUp: unexpected,
  };
}

function withDecodedRow({ tables }: GameDescription, line: string): string {
  return line.replace(/^(put|delete) (\S+) (.+)/, (_, verb: string, table: string, bytes: string) => {
    const format = new RowFormat(tables.find(({ name }) => name === table)!.fields);
    return `${verb} ${table} ${inspect(format.read(fromBase64(bytes)))}`;
  });
}
