import { helping } from './egregore.js';
import { onPress } from './ui.js';

const SHARE_OF_A_CORE = 0.5;

/** Lets a button start and stop this tab's helper. Each scene asks anew. */
export async function offerHelp(button) {
  const help = await helping();
  help.decline();
  help.onChange(() => (button.textContent = isHelping(help) ? 'Stop helping' : 'Help with this tab'));
  onPress(button, () => (isHelping(help) ? help.decline() : help.agree(SHARE_OF_A_CORE)));
  return help;
}

export const isHelping = (help) => help.status !== 'declined';

export function describeHelp(help) {
  return help.pause === 'battery' ? 'Plug your computer in: a tab never helps on battery power' : help.text;
}
