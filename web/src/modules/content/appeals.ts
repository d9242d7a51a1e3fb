import { objector } from './actions';
import { createCard } from './card';
import { button, element, isTyping, tell } from './dom';
import { ask } from './session';
import { Standing } from './sharing_generated';
import { appeals, decide } from './wire';

/** Things that people have to judge: machines cannot tell what is ugly, stolen or hurtful. */
export function showAppeals(): void {
  const asks = element('asks');
  if (isTyping(asks)) return;
  const { things } = ask(appeals());
  asks.parentElement!.hidden = things.length === 0;
  asks.replaceChildren(
    ...things.map((thing) => {
      const card = createCard(thing);
      const part = (selector: string) => card.querySelector<HTMLElement>(selector)!;
      const actions = part('.actions');
      if (thing.isAsked) {
        const isOut = thing.standing === Standing.TakenOut;
        part('.state').textContent = isOut
          ? `It was taken out. Its maker says: “${thing.objection}”`
          : `A player says: “${thing.objection}”`;
        const answer = (text: string, yes: boolean) =>
          button(text, () => {
            tell(card, ask(decide(thing.idBytes, yes)).text);
            showAppeals();
          });
        actions.append(
          answer(isOut ? 'Leave it out' : 'Keep it', false),
          answer(isOut ? 'Put it back' : 'Take it out', true),
        );
      } else {
        part('.state').textContent = `Players took out what you made: “${thing.objection}”`;
        actions.append(objector(card, thing, 'Ask to have it back', 'Why should it come back?'));
      }
      return card;
    }),
  );
}
