// For tests/Egregore.EndToEnd.Tests/ThinClientTests.cs: Ada takes a coin of CoinRush, and Bob watches.
import assert from 'node:assert/strict';
import { connect } from '../dist-node/node.js';

const server = process.argv[2];
const until = (world, isTrue) => new Promise((resolve) => world.onFrame(() => isTrue() && resolve()));

await assert.rejects(connect(server, { room: 'no way!' }), { code: 'bad-room-name' });
const ada = await connect(server, { name: 'Ada', private: true });
const bob = await connect(server, { name: 'Bob', room: ada.room });
await assert.rejects(ada.take(99), { code: 'rejected', message: 'Somebody was faster.' });
await assert.rejects(ada.loadRuntime(), { code: 'no-runtime' });

const coin = ada.coins.get(0);
ada.move(() => ({ x: 25 * (coin.x - ada.me.x), y: 25 * (coin.y - ada.me.y) }));
await until(bob, () => bob.players.some(({ name, x, y }) => name === 'Ada' && Math.hypot(x - coin.x, y - coin.y) < 1));
await ada.take(coin.id);
ada.say(`${ada.scores.get(ada.self).coins} coin`);
const { name, text } = await new Promise((resolve) => bob.onSay(resolve));
console.log(`${name} says: ${text}`);

ada.leave();
await until(bob, () => bob.players.length === 1);
bob.leave();
