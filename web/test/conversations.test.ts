import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { CoreHost, Identity } from '../src/client/core';
import type { GameDescription } from '../src/client/description';
import { fromBase64, fromUtf8, toUtf8 } from '../src/interop/bytes';
import { writeTakeover } from '../src/runtime/takeover';
import { ThinCore } from '../src/thin/core';
import { Kind } from '../src/wire/egregore_generated';
import { envelope, Envelope, ModuleMessage } from '../src/wire/messages';
import { replay, type Conversation } from './replay';

/** Recorded by tests/Egregore.Integration.Tests/Server/Conversations, which holds the C# client to the same file. */
const { game, conversations } = JSON.parse(
  readFileSync(new URL('golden/conversations.json', import.meta.url), 'utf8'),
) as { game: GameDescription; conversations: Conversation[] };

it.each(conversations)('the thin client behaves as recorded: $name', async (conversation) => {
  await replay(game, conversation);
});

it('hands the first messages of modules over to their client parts', () => {
  const identity = { game } as Identity;
  const core = new ThinCore(identity, new Proxy({} as CoreHost, { get: () => () => 0 }));
  const receive = (bytes: Uint8Array) => core.receive(Envelope.read(bytes), bytes);
  for (const { what, bytes } of conversations[0]!.steps) if (what === 'receive') receive(fromBase64(bytes));
  const notes = Array.from({ length: 300 }, (_, i) => `note ${i}.`);
  for (const note of notes) receive(envelope(Kind.Module, ModuleMessage.write({ name: 'notes', body: toUtf8(note) })));

  const [, known] = writeTakeover(core, identity);
  expect(fromUtf8(known).match(/note \d+\./g)).toEqual(notes.slice(0, 256));
});
