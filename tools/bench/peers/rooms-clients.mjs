// Runs CLIENTS clients that walk at RATE_HZ, in rooms that fill one after the other. Prints "joined", and then a JSON
// line every second: the connected clients, the other players that each sees, and the messages received per second.
import { Client } from '@colyseus/sdk';

const clients = Number(process.env.CLIENTS),
  rateHz = Number(process.env.RATE_HZ);
let messages = 0;
const rooms = [];
for (let i = 0; i < clients; i++)
  rooms.push(await new Client('ws://127.0.0.1:' + process.argv[2]).joinOrCreate('field'));
for (const room of rooms) room.connection.transport.ws.addEventListener('message', () => messages++);
console.log('joined');
let tick = 0;
setInterval(() => {
  tick++;
  // Like our bots, each client picks its own new direction every second.
  rooms.forEach((room, i) => {
    const angle = Math.floor(tick / rateHz) + i;
    const [dx, dy] = [Math.round(127 * Math.cos(angle)), Math.round(127 * Math.sin(angle))];
    room.send('move', { x: tick * dx, y: tick * dy, dx, dy });
  });
}, 1000 / rateHz);
let at = performance.now();
setInterval(() => {
  const now = performance.now();
  const others = rooms.reduce((sum, room) => sum + (room.state.players?.size ?? 1) - 1, 0) / clients;
  console.log(
    JSON.stringify({ live: clients, neighbours: others, messagesInPerSecond: (messages * 1000) / (now - at) }),
  );
  [messages, at] = [0, now];
}, 1000);
