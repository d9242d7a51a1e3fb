import { show } from './actions';
import { element, h, labelOf, sleep } from './dom';
import { editNew } from './editor/editor';
import { own } from './mods';
import { request, kindOf, kinds } from './session';
import type { Kind } from './wire';

const drafts = element('drafts');
const status = element('make-text');
const theme = element<HTMLSelectElement>('theme');
const level = element<HTMLInputElement>('level');
/** Counts the player's requests, so that a later one cancels an earlier one. */
let requests = 0;

export function initGenerator(): void {
  element('kinds').append(
    ...kinds.map(({ name }, i) =>
      h('label', {}, h('input', { type: 'radio', name: 'make', value: name, checked: i === 0 }), labelOf(name)),
    ),
  );
  element('kinds').onchange = showKind;
  level.oninput = () => (element('make').querySelector('output')!.value = level.value);
  element('make').onsubmit = (event) => {
    event.preventDefault();
    void generate(selected(), false);
  };
  element('new').onclick = () => editNew(selected(), theme.value, Number(level.value));
  element('learn').onclick = () => void learn(selected());
  showKind();
}

function selected(): Kind {
  return kindOf(element('kinds').querySelector<HTMLInputElement>(':checked')!.value)!;
}

function showKind(): void {
  const { themes, canGenerate } = selected();
  theme.replaceChildren(
    new Option('Any', ''),
    ...themes.map((name) => new Option(labelOf(name), name, false, name === theme.value)),
  );
  theme.parentElement!.hidden = level.parentElement!.hidden = themes.length === 0;
  element('generate').hidden = !canGenerate && own.all.every(({ isRule }) => isRule);
  element('learn').hidden = !canGenerate;
}

async function learn(kind: Kind): Promise<void> {
  for (const number = ++requests; number === requests; await sleep(0)) {
    const { total, text } = request('Train', kind.name);
    status.textContent = text || `Learning from the library: ${total}%`;
    if (text) return;
    if (total >= 100) return generate(kind, true);
  }
}

/** Four drafts from the game, and one from each of the player's generators that makes this kind. */
async function generate({ name }: Kind, isLearned: boolean): Promise<void> {
  const number = ++requests;
  const seed = crypto.getRandomValues(new BigUint64Array(1))[0]!;
  const { assets, text, generatorInput } = request(
    'Generate',
    name,
    theme.value,
    Number(level.value),
    seed,
    4,
    isLearned,
  );
  status.textContent = text;
  drafts.replaceChildren(...assets.map(show));
  for (const generator of own.all.filter(({ isRule }) => !isRule && generatorInput.length > 0)) {
    const generated = await own.run(generator, generatorInput).catch((error: Error) => {
      status.textContent = error.message;
    });
    if (number !== requests) return;
    if (!generated?.length) continue;
    const imported = request('ImportDraft', generatorInput, generated);
    drafts.append(...imported.assets.map(show));
    if (imported.text) status.textContent = `“${generator.name}”: ${imported.text}`;
  }
}
