// CLIENTS clients that walk at RATE_HZ in rooms that fill one after the other. Prints "joined", then a line of JSON
// every second: how many are in, others around each, and messages down a second.
import { Client } from '@colyseus/sdk';
import WebSocket from 'ws';

const clients = Number(process.env.CLIENTS),
  rateHz = Number(process.env.RATE_HZ);
let messages = 0;
const emit = WebSocket.prototype.emit;
WebSocket.prototype.emit = function (name, ...rest) {
  if (name === 'message') messages++;
  return emit.call(this, name, ...rest);
};

const rooms = [];
for (let i = 0; i < clients; i++)
  rooms.push(await new Client('ws://127.0.0.1:' + process.argv[2]).joinOrCreate('field'));
console.log('joined');
let tick = 0;
setInterval(() => {
  tick++;
  // As ours: a new direction every second, and each its own.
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
