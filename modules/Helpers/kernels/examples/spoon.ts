// An example generator that makes spoons. Games and players can add their own (docs/guides/content-kernels.md).
import { get, ITEM, made, make, NOTHING, root, set, setText } from '../lib/asset';
export { alloc } from '../lib/asset';

const TOOL: u8 = 9;

export function run(input: i32, length: i32): i64 {
  const asked = root(input);
  if (get<u8>(asked, 0) != ITEM) return NOTHING;
  const level = u64(get<u8>(asked, 2));
  const seed = get<u64>(asked, 3);

  const spoon = make(ITEM, 6);
  setText(spoon, 0, size(seed), wood(seed / 4), ' spoon');
  set<u8>(spoon, 1, TOOL);
  // Four 16-bit stats: attack, defence, magic, healing. A tool's magic and defence add up to 12 + 4 per level.
  const magic = 1 + ((seed / 32) % (8 + 4 * level));
  set<u64>(spoon, 3, (magic << 32) | (3 << 16));
  setText(spoon, 5, 'Whoever eats with it ', dream(seed / 1024), '.');
  return made();
}

function size(seed: u64): string {
  switch (u32(seed % 4)) {
    case 0:
      return 'Small ';
    case 1:
      return 'Long ';
    case 2:
      return 'Bent ';
    default:
      return 'Old ';
  }
}

function wood(seed: u64): string {
  switch (u32(seed % 8)) {
    case 0:
      return 'oak';
    case 1:
      return 'birch';
    case 2:
      return 'cherry';
    case 3:
      return 'walnut';
    case 4:
      return 'olive';
    case 5:
      return 'maple';
    case 6:
      return 'willow';
    default:
      return 'driftwood';
  }
}

function dream(seed: u64): string {
  switch (u32(seed % 4)) {
    case 0:
      return 'dreams of soup';
    case 1:
      return 'is never the last at the table';
    case 2:
      return 'remembers a song';
    default:
      return 'tells the truth until the bowl is empty';
  }
}
