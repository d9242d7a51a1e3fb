import { join } from './egregore.js';
import { voiceControl } from './modules/voice.js';

const query = new URLSearchParams(location.search);
const world = await join({ name: query.get('name'), hideAddress: query.has('hide'), runtime: 'never' });
// From the west, so that the player's zone does not depend on where it has spawned.
await world.go(10);
await world.go(Number(query.get('x')));
Object.assign(window, { world, voice: voiceControl(world).voice });
