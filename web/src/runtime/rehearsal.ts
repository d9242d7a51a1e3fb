// Warms .NET up between the page's frames. Rehearsal.cs explains how.
import type { Identity } from '../client/core';
import type { GameDescription } from '../client/description';
import { clockNow } from '../interop/clock';
import { nextTask } from '../interop/task';
import type { ThinCore } from '../thin/core';
import type { TabExports } from './frame';
import { writeTakeover } from './takeover';

/** A covered window draws no frames. */
const FRAME_MS_MAX = 100;

/** Resolves after the page has drawn a frame, and has handled its inputs and messages. */
export async function afterFrame(): Promise<void> {
  if (!document.hidden)
    await new Promise((resolve) => {
      requestAnimationFrame(resolve);
      setTimeout(resolve, FRAME_MS_MAX);
    });
  await nextTask();
}

export function rehearseStart(tab: TabExports, game: GameDescription): Promise<void> {
  const tables = game.tables.map((table) => table.name);
  tab.rehearseStart(game.class, game.seed, tables, game.onDemand.length > 0);
  return rehearse(tab);
}

export function rehearseTakeOver(tab: TabExports, thin: ThinCore, identity: Identity): Promise<void> {
  if (thin.welcome) tab.rehearseTakeOver(...writeTakeover(thin, identity), clockNow());
  return rehearse(tab);
}

async function rehearse(tab: TabExports): Promise<void> {
  do await afterFrame();
  while (tab.rehearse());
}
