// An example validator: a character's name must fit above its head. Games and players can add their own
// (docs/guides/content-kernels.md).
import { CHARACTER, field, follow, get, letters, NOTHING, root, wrong } from '../lib/asset';
export { alloc } from '../lib/asset';

const LETTERS_MAX = 40;

export function run(input: i32, length: i32): i64 {
  const creation = root(input);
  if (get<u8>(creation, 0) != CHARACTER) return NOTHING;
  const character = follow(field(creation, 1));
  if (letters(character, 0) <= LETTERS_MAX) return NOTHING;
  return wrong('The name has more than 40 letters; here it has to fit over a head.');
}
