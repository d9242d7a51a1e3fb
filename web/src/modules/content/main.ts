import './studio.css';
import type { World } from '../../client/main';
import { importScript } from '../../edge/http';
import { findProse, show, updateCards } from './actions';
import { showAppeals } from './appeals';
import { beginBlocking } from './blocking';
import { beginContests } from './contests';
import { element, showNotice } from './dom';
import { beginEditor } from './editor/editor';
import { beginLibrary, showLibrary } from './library';
import { beginMaking } from './make';
import { beginMeeting } from './meet';
import { beginMods } from './mods';
import { keepPage } from './offline';
import { afterPress } from './press';
import { connect, onAsset } from './session';
import { beginTaste } from './taste';
import type { Thing } from './wire';

declare global {
  interface Window {
    /** For tests: players with a direct link. */
    studio?: { direct(): number };
  }
}

const status = element('status');
let kept: Promise<void> | undefined;

void begin();

function makerName(): string {
  try {
    return localStorage.getItem('egregore.name') ?? 'Maker';
  } catch {
    // The browser blocks storage.
    return 'Maker';
  }
}

async function begin(): Promise<void> {
  try {
    const client = new URL('egregore.js', location.href).href;
    const { join } = await importScript<{ join: (options: object) => Promise<World> }>(client);
    const world = await join({
      name: makerName(),
      early: true,
      onStatus: showStatus,
    });
    if (!world.modules.includes('content')) {
      say('This game has no studio.', 'lost');
      return;
    }
    await connect(world);
    beginMeeting(world, element('meet'));
    if (!location.search.includes('identity=') && /^tab:(?!1$)/.test(tabName()))
      showNotice('This tab is another player than the first tab of this browser, with a library and taste of its own.');
    world.onNotice(showNotice);
    window.studio = { direct: () => world.figures().direct };
  } catch (error) {
    say(error instanceof Error ? error.message : String(error), 'lost');
    return;
  }
  void findProse();
  const rebuildLibrary = () => showLibrary(true);
  await Promise.all([beginMods(rebuildLibrary), beginBlocking(rebuildLibrary), beginEditor(show)]);
  onAsset(update);
  beginMaking();
  beginTaste();
  beginLibrary();
  beginContests();
  showAppeals();
  document.querySelector('main')!.hidden = false;
}

function update(thing: Thing): void {
  if (afterPress(thing.id, () => update(thing))) return;
  updateCards(thing);
  showAppeals();
}

function showStatus({ status: now, text }: { status: string; text: string }): void {
  if (now === 'live') {
    say('The others see what you share.', 'live');
    // A new version of the server loads this page anew, so this is the one that it has now.
    kept ??= keepPage().catch((error: Error) => {
      // That the disk is full may be said already, by what matters more.
      if (element('notice').hidden)
        showNotice(`This page cannot be kept for times without a server (${error.message}).`);
    });
  } else say(now === 'refused' ? text : `${text} You can go on: players judge and share without the server.`, 'lost');
}

function tabName(): string {
  try {
    return sessionStorage.getItem('egregore.identity') ?? '';
  } catch {
    return '';
  }
}

function say(text: string, state: string): void {
  status.textContent = text;
  document.documentElement.dataset['state'] = state;
}
