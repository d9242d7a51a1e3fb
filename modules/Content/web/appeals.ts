import { objector } from './actions';
import { createCard } from './card';
import { button, element, isTyping, setStatus } from './dom';
import { request } from './session';
import { AssetStatus } from './sharing_generated';
import type { AssetInfo } from './wire';

/** Lists the objections and appeals that the player may vote on, and the player's own removed assets. */
export function showAppeals(): void {
  const list = element('appeals');
  if (isTyping(list)) return;
  const { assets } = request('ListAppeals');
  list.parentElement!.hidden = assets.length === 0;
  list.replaceChildren(...assets.map(appealCard));
}

function appealCard(asset: AssetInfo): HTMLElement {
  const card = createCard(asset);
  const vote = (text: string, yes: boolean) =>
    button(text, () => {
      request('Decide', asset.idBytes, yes);
      showAppeals();
    });
  const [subject, ...actions] = !asset.mayVote
    ? ['Players have removed your asset', objector(card, asset, 'Appeal', 'Why should it be restored?')]
    : asset.status === AssetStatus.Removed
      ? ['It was removed. Its author appeals', vote('Leave it removed', false), vote('Restore it', true)]
      : ['A player objects', vote('Keep it', false), vote('Remove it', true)];
  setStatus(card, `${subject}: “${asset.objection}”`);
  card.querySelector('.actions')!.append(...actions);
  return card;
}
