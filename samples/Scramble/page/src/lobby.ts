import type { World } from 'egregore';
import { $, session, toast, write } from './dom';
import { NAMED_PEOPLE_MAX } from './race';

/** A match starts after this many smooth frames in a row, or after this long at the latest. */
const [SMOOTH_FRAMES, SMOOTH_FRAME_MS, WAIT_MS_MAX] = [20, 60, 5000];

export const isInLobby = (world: World) => world.races.get(0)?.phase === 'Lobby';

export const start = (world: World) => world.start().catch((error) => toast(error.message, 4));

/** Friends gather and press Start. A match starts by itself, but not while this page still stutters. */
export function runLobby(world: World) {
  const isMatch = session.match === world.room || world.host?.kind === 'device';
  const joinedMs = performance.now();
  let [smoothFrames, frameMs, startedMs] = [0, joinedMs, -Infinity];
  $<HTMLInputElement>('#link').value = location.href;
  $('#copy').onclick = $('#invite').onclick = invite;
  if (world.host) $('#invite').onclick = world.host.openPanel;
  $('#start').onclick = () => start(world);
  world.onFrame(() => {
    $('#lobby').hidden = isMatch || !isInLobby(world);
    if (!isInLobby(world)) return;
    const names = world.racers.filter(({ isBot }) => !isBot).map(({ player }) => world.nameOf(player));
    const list = `${names.join(', ')} ${names.length > 1 ? 'are' : 'is'} here. Bots join a small race.`;
    write('#people', names.length < NAMED_PEOPLE_MAX ? list : `${names.length} people are here.`);
    const nowMs = performance.now();
    smoothFrames = world.hasRuntime && nowMs - frameMs < SMOOTH_FRAME_MS ? smoothFrames + 1 : 0;
    frameMs = nowMs;
    const isReady = smoothFrames >= SMOOTH_FRAMES || nowMs - joinedMs > WAIT_MS_MAX;
    if (!isMatch || !isReady || nowMs - startedMs < WAIT_MS_MAX) return;
    startedMs = nowMs;
    void start(world);
  });
}

async function invite() {
  try {
    await navigator.clipboard.writeText(location.href);
    toast('The link is copied. Send it to your friends!', 4);
  } catch {
    toast(`Send this address to your friends: ${location.href}`, 10);
  }
}
