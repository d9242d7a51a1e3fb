// The thin clients of `bench world`, in Node. They play as Adventurer.cs and RtsBot.cs do, and answer each line of
// their input with their counts.
import { createInterface } from 'node:readline';
import { connect } from '../../../web/dist-node/node.js';

const [setup, grounds] = process.argv.slice(2).map((json) => JSON.parse(json));
const counts = {};
const count = (name, amount = 1) => (counts[name] = (counts[name] ?? 0) + amount);
const counted = (name, call) =>
  call.then(
    () => count(name),
    () => count('rejected calls'),
  );
const between = (low, high) => low + Math.floor(Math.random() * (high - low + 1));
const distance = (from, to) => Math.hypot(from.x - to.x, from.y - to.y);
const nearest = (from, all) => all.sort((a, b) => distance(from, a) - distance(from, b))[0];

const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
console.log('waiting');
await lines.next();
let joined = 0;
const joinAll = async () => {
  while (joined < setup.Players) await join(joined++);
};
await Promise.all(Array.from({ length: 10 }, joinAll));
console.log('playing');
while (!(await lines.next()).done) {
  const { user, system } = process.cpuUsage();
  console.log(JSON.stringify({ ...counts, "ms of the clients' CPU": (user + system) / 1000 }));
}
process.exit(0);

async function join(i) {
  const world = await connect('http://203.0.113.1:5170');
  const decide = setup.IsRts ? commander(world) : adventurer(world, grounds[i]);
  const repeat = () => setTimeout(() => (decide(), repeat()), between(150, 350));
  repeat();
  if (setup.IsRts) setInterval(() => count('units in sight', world.units.size), 1000);
  else setInterval(() => count('players and monsters in sight', world.players.length - 1), 1000);
}

function adventurer(world, ground) {
  let [click, clickedMs, struckMs] = [ground, 0, 0];
  const heldMs = 100;
  world.move(() => (Date.now() - clickedMs < heldMs ? { rawX: click.x * 256, rawY: click.y * 256 } : {}));
  return () => {
    const { me } = world;
    const isPrey = ({ kind = 'Hero', health } = {}) => kind !== 'Hero' && health > 0;
    const near = world.players.filter((other) => distance(other, ground) < 20 && distance(other, me) < 16);
    const prey = nearest(
      me,
      near.filter(({ id }) => isPrey(world.fighters.get(id))),
    );
    if (prey && distance(prey, me) <= 2.5) {
      if (Date.now() - struckMs < 800) return;
      struckMs = Date.now();
      const [hero, own] = [world.heroes.get(world.self), world.fighters.get(world.self)];
      const eats = hero.apples > 0 && own.health < own.healthMax / 2;
      const whirls = own.level >= 2 && hero.whirlMs < world.timeMs;
      return counted('calls', eats ? world.eat() : whirls ? world.whirl() : world.strike(prey.id));
    }
    const purse = world.purses.find(({ at }) => distance(at, me) < 8)?.at;
    const goal = purse ?? prey ?? { x: ground.x + between(-15, 15), y: ground.y + between(-15, 15) };
    const isWalking = me.wayX > 0 || Date.now() - clickedMs < 300;
    if (isWalking && (!prey || distance(goal, click) < 2.5)) return;
    const part = Math.min(1, 16 / Math.max(1, distance(goal, me)));
    [click, clickedMs] = [{ x: me.x + (goal.x - me.x) * part, y: me.y + (goal.y - me.y) * part }, Date.now()];
  };
}

function commander(world) {
  return () => {
    const own = world.units.filter(({ team }) => team === world.seats.get(world.self)?.team);
    if (between(0, 7) >= 3 || own.length === 0) return;
    const centre = own[between(0, own.length - 1)];
    const group = own.sort((a, b) => distance(centre, a) - distance(centre, b)).slice(0, between(20, 100));
    const ids = group.map(({ id }) => id);
    counted('orders', world.command(ids, between(0, 32_767), between(0, 32_767)));
  };
}
