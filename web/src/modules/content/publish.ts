import { sleep, tell } from './dom';
import { ask, findAsset, kindOf, onAsset } from './session';
import { Standing } from './sharing_generated';
import { standing } from './standing';
import { share, type Thing } from './wire';

/** Silent voters can delay the server's decision by half a minute. */
const WAIT_MS_MAX = 60_000;
const POLL_MS = 200;
const waiting = new Set<string>();

/** Shares an asset if necessary, waits until rooms can load it, and opens the game. Reports to a card's status line. */
export async function play(thing: Thing, card: HTMLElement): Promise<void> {
  if (waiting.has(thing.id)) return;
  waiting.add(thing.id);
  tell(card, 'Sharing it, so that a room can load it…');
  const problem = await publish(thing).finally(() => waiting.delete(thing.id));
  tell(card, problem);
  if (!problem) location.assign(kindOf(thing.kind)!.playUrl.replaceAll('{id}', thing.id));
}

/** Returns why it failed, or an empty string. */
async function publish({ id, creation }: Thing): Promise<string> {
  let problem = '';
  const unsubscribe = onAsset((changed) => {
    if (changed.id === id && changed.standing === Standing.Refused) problem = standing(changed);
  });
  try {
    if (!findAsset(id)) problem = ask(share(creation)).text || problem;
    for (let waited = 0; !problem && waited < WAIT_MS_MAX; waited += POLL_MS) {
      if (findAsset(id)?.isPending === false) return '';
      await sleep(POLL_MS);
    }
    return problem || 'The server does not have it yet, so no room can load it. Try again later.';
  } finally {
    unsubscribe();
  }
}
