import { withDependencies, type Mod } from './dependencies';
import { button, element, fileButton, h, sleep } from './dom';
import { InstalledKernels } from './kernels';
import { fieldsOf, findAsset, world } from './session';
import type { AssetInfo } from './wire';

const FETCH_MS_MAX = 8_000;
const POLL_MS = 250;
const status = element('own-text');
export const own = new InstalledKernels();
let onChange: () => void;

export async function initMods(changed: () => void): Promise<void> {
  onChange = changed;
  const adder = (text: string, isRule: boolean, done: string) =>
    fileButton(text, '.wasm', status, async (bytes, file) => {
      await apply(own.add([{ name: file.replace(/(\.metered)?\.wasm$/, ''), isRule, bytes }]));
      status.textContent = done;
    });
  element('own')
    .querySelector('.actions')!
    .append(
      adder('Add a generator', false, 'Its drafts will appear after the others.'),
      adder('Add a validator', true, 'It now hides the assets that it refuses.'),
    );
  await own.restore();
  render();
}

/** Installs a mod with its dependencies, or rejects with the reason. */
export async function install(asset: AssetInfo): Promise<void> {
  const mod = modOf(asset);
  if (!mod) throw new Error('This is not a valid mod.');
  const mods = await withDependencies(mod, fetchMod);
  for (const one of mods) await requirePurchase(one);
  await apply(own.add(mods));
  element<HTMLDetailsElement>('own').open = true;
}

/** Hides a card that one of the player's validators refuses. A validator that fails hides nothing. */
export async function applyValidators(card: HTMLElement, asset: AssetInfo): Promise<void> {
  for (const rule of own.all.filter(({ isRule }) => isRule)) {
    const verdict = await own.run(rule, asset.bytes).catch((error: Error) => {
      status.textContent = error.message;
    });
    if (!verdict?.length) continue;
    card.hidden = true;
    return showHiddenCount();
  }
}

export function showHiddenCount(): void {
  const count = element('library').querySelectorAll(':scope > [hidden]').length;
  element('hidden').hidden = count === 0;
  element('hidden').textContent = `Your validators hide ${count === 1 ? 'one asset' : `${count} assets`}.`;
}

/** Only a game with payments has the reducer. */
async function requirePurchase({ name, manifest }: Mod): Promise<void> {
  const answer = await Promise.race([world.reducers['mayUseAsset']?.(manifest.id) ?? true, sleep(FETCH_MS_MAX)]);
  if (answer === false) throw new Error(`Buy “${name}” in the marketplace first.`);
  if (answer !== true) throw new Error('The server has not said whether this mod is free. Try again later.');
}

async function fetchMod(id: string): Promise<Mod | null> {
  for (let waited = 0; waited < FETCH_MS_MAX; waited += POLL_MS) {
    const found = findAsset(id);
    if (found) return modOf(found);
    await sleep(POLL_MS);
  }
  return null;
}

/** Reads the fields of `ContentMod`. */
function modOf(asset: AssetInfo): Mod | null {
  const fields = asset.kind === 'mod' && fieldsOf(asset);
  if (!fields) return null;
  const dependencies = (fields['dependencies'] as string[]).map((id) => id.toLowerCase());
  return {
    name: fields['name'] as string,
    isRule: fields['role'] === 'Validator',
    bytes: fields['code'] as Uint8Array<ArrayBuffer>,
    manifest: { id: asset.id, author: asset.author || world.self, version: fields['version'] as string, dependencies },
  };
}

/** The validators that the library's cards were checked with. */
let rules: readonly unknown[] = [];

function apply(change: Promise<void>): Promise<void> {
  return change.finally(() => {
    const before = rules;
    render();
    if (rules.length !== before.length || rules.some((rule) => !before.includes(rule))) onChange();
  });
}

function render(): void {
  rules = own.all.filter(({ isRule }) => isRule);
  const items = own.all.map((kernel) => {
    const remove = () => apply(own.remove(kernel)).catch((error: Error) => (status.textContent = error.message));
    return h(
      'li',
      {},
      `${kernel.name} ${kernel.manifest?.version ?? ''} (${kernel.isRule ? 'a validator' : 'a generator'}) `,
      button('Remove', remove),
    );
  });
  element('own-list').replaceChildren(...items);
}
