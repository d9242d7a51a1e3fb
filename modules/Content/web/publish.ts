import { statusOf } from './card';
import { sleep, setStatus } from './dom';
import { request, findAsset, kindOf, onAsset } from './session';
import { AssetStatus } from './sharing_generated';
import type { AssetInfo } from './wire';

/** Silent voters can delay the server's decision by half a minute. */
const WAIT_MS_MAX = 60_000;
const POLL_MS = 200;
const waiting = new Set<string>();

/** Shares an asset if necessary, waits until rooms can load it, and opens the game. Reports to a card's status line. */
export async function play(asset: AssetInfo, card: HTMLElement): Promise<void> {
  if (waiting.has(asset.id)) return;
  waiting.add(asset.id);
  setStatus(card, 'Sharing it, so that a room can load it…');
  const problem = await publish(asset).finally(() => waiting.delete(asset.id));
  setStatus(card, problem);
  if (!problem) location.assign(kindOf(asset.kind)!.playUrl.replaceAll('{id}', asset.id));
}

/** Returns why it failed, or an empty string. */
async function publish({ id, bytes }: AssetInfo): Promise<string> {
  let problem = '';
  const unsubscribe = onAsset((changed) => {
    if (changed.id === id && changed.status === AssetStatus.Refused) problem = statusOf(changed);
  });
  try {
    if (!findAsset(id)) problem = request('Share', bytes).text || problem;
    for (let waited = 0; !problem && waited < WAIT_MS_MAX; waited += POLL_MS) {
      const found = findAsset(id);
      if (found && !found.isPending && !found.isGroup) return '';
      await sleep(POLL_MS);
    }
    return problem || 'The server does not have it yet, so no room can load it. Try again later.';
  } finally {
    unsubscribe();
  }
}
