import { readFileSync } from 'node:fs';
import { it } from 'vitest';
import type { GameDescription } from '../src/client/description';
import { replay, type Conversation } from './replay';

/** Recorded by tests/Egregore.Integration.Tests/Server/Conversations, which holds the C# client to the same file. */
const { game, conversations } = JSON.parse(
  readFileSync(new URL('golden/conversations.json', import.meta.url), 'utf8'),
) as { game: GameDescription; conversations: Conversation[] };

it.each(conversations)('the thin client behaves as recorded: $name', async (conversation) => {
  await replay(game, conversation);
});
