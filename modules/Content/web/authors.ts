import { send } from '@web/src/interop/http';
import { rememberName } from '@web/src/interop/store';
import { byline } from '@web/src/ui/byline';
import { element } from './dom';
import { world } from './session';

/** `AuthorsApi.IdsMax`. */
const BATCH_MAX = 100;
const CACHED_MAX = 2_000;

const names = new Map<string, Promise<string | undefined>>();
let batch: { ids: string[]; names: Promise<Record<string, string>> } | undefined;

/** The form for the player's own name. The server checks a name when a player joins, so a change reloads the page. */
export function initAuthor(name: string): void {
  const form = element<HTMLFormElement>('author');
  const [input, save] = [form.querySelector('input')!, form.querySelector('button')!];
  input.value = name;
  input.oninput = () => (save.hidden = input.value === name);
  form.onsubmit = (event) => {
    event.preventDefault();
    rememberName(input.value.trim());
    location.reload();
  };
}

/** Credits an author in an element. Until the server has answered, it uses the name that this world knows. */
export function showAuthor(target: HTMLElement, author: string): void {
  const show = (name = world.nameOf(author)) => target.replaceChildren(byline(author, name, world.self));
  show();
  if (names.size >= CACHED_MAX) names.clear();
  if (!names.has(author)) names.set(author, fetchName(author));
  void names.get(author)!.then(show);
}

/** The cards that are drawn together share one request. */
async function fetchName(author: string): Promise<string | undefined> {
  if (!batch || batch.ids.length === BATCH_MAX) {
    const ids: string[] = [];
    batch = { ids, names: Promise.resolve(ids).then(fetchNames) };
  }
  batch.ids.push(author);
  const name = (await batch.names)[author];
  // The server may be down, or may not have the author's first asset yet.
  if (name === undefined) names.delete(author);
  return name;
}

async function fetchNames(ids: string[]): Promise<Record<string, string>> {
  batch = undefined;
  return send(`api/content/authors?ids=${ids.join()}`)
    .then((answer) => (answer.ok ? answer.json() : {}))
    .catch(() => ({}));
}
