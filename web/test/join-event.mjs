// For tests/Egregore.Integration.Tests/Client/JoinEventTests.cs: prints the greetings that a newcomer hears.
import { json } from 'node:stream/consumers';
import { connect } from '../dist-node/node.js';

const world = await connect(await json(process.stdin));
const heard = [];
world.onGreeting(({ text }) => heard.push(text));
await world.knock();
console.log(JSON.stringify(heard));
world.leave();
