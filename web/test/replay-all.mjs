// For tests/Egregore.Integration.Tests/Server/Conversations: replays the conversations on standard input.
import { json } from 'node:stream/consumers';
import { runnerImport } from 'vite';

const { replay } = (await runnerImport('./test/replay.ts')).module;
const { game, conversations } = await json(process.stdin);
const all = await Promise.all(conversations.map((conversation) => replay(game, conversation)));
process.stdout.write(
  JSON.stringify(all.flatMap((some, conversation) => some.map((one) => ({ conversation, ...one })))),
);
