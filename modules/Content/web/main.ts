import './studio.css';
import type { World } from '@web/src/client/main';
import { importScript } from '@web/src/interop/http';
import { rememberedName, tabValue } from '@web/src/interop/store';
import { showBrand } from '@web/src/ui/brand';
import { detectLlmText, show, updateCards } from './actions';
import { showAppeals } from './appeals';
import { initAuthor } from './authors';
import { initBlocking } from './blocking';
import { initContests } from './contests';
import { element, showNotice } from './dom';
import { initEditor } from './editor/editor';
import { Invitations } from './invitations';
import { initLibrary, showLibrary } from './library';
import { initGenerator } from './make';
import { initMeeting } from './meet';
import { initMods } from './mods';
import { cachePage } from './offline';
import { afterPress } from './press';
import { connect, needsServer, onAsset } from './session';
import { initPreferences } from './preferences';
import type { AssetInfo } from './wire';

declare global {
  interface Window {
    /** For tests: players with a direct link. */
    studio?: { direct(): number };
  }
}

const status = element('status');
let connection = { status: '', text: '' };
let cached: Promise<void> | undefined;
// The long codes work without it.
const invitations = Invitations.load().catch(() => null);

void showBrand();
void begin();

async function begin(): Promise<void> {
  try {
    const client = new URL('egregore.js', location.href).href;
    const { join } = await importScript<{ join: (options: object) => Promise<World> }>(client);
    const name = rememberedName() || 'Guest';
    const world = await join({ name, early: true, onStatus: showStatus });
    if (!world.modules.includes('content')) {
      setStatusText('This game has no studio.', 'lost');
      return;
    }
    await connect(world);
    if (connection.status) showStatus(connection);
    initAuthor(name);
    initMeeting(world, element('meet'), await invitations);
    if (!location.search.includes('identity=') && /^tab:(?!1$)/.test(tabValue('egregore.identity') ?? ''))
      showNotice('This tab is a different player from this browser’s first tab, with its own library and preferences.');
    world.onNotice(showNotice);
    window.studio = { direct: () => world.figures().direct };
  } catch (error) {
    setStatusText(error instanceof Error ? error.message : String(error), 'lost');
    return;
  }
  void detectLlmText();
  const rebuildLibrary = () => showLibrary(true);
  await Promise.all([initMods(rebuildLibrary), initBlocking(rebuildLibrary), initEditor(show)]);
  onAsset(update);
  initGenerator();
  initPreferences();
  initLibrary();
  initContests();
  showAppeals();
  document.querySelector('main')!.hidden = false;
}

function update(asset: AssetInfo): void {
  if (afterPress(asset.id, () => update(asset))) return;
  updateCards(asset);
  showAppeals();
}

function showStatus({ status: now, text }: { status: string; text: string }): void {
  connection = { status: now, text };
  if (now === 'live') {
    setStatusText('Other players see what you share.', 'live');
    // A new version of the server reloads the page, so these files are current.
    cached ??= invitations.then(cachePage).catch((error: Error) => {
      // A more important notice may have reported the full disk already.
      if (element('notice').hidden) showNotice(`This page cannot be cached for offline use (${error.message}).`);
    });
  } else if (now === 'refused' || needsServer) setStatusText(text, 'lost');
  else setStatusText(`${text} You can still share with players who are linked with you.`, 'lost');
}

function setStatusText(text: string, state: string): void {
  status.textContent = text;
  document.documentElement.dataset['state'] = state;
}
