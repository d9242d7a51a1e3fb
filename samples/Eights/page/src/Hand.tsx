import type { Game } from 'egregore';
import { useRow, useWorld } from 'egregore/react';
import { useEffect, useRef, useState, type CSSProperties, type KeyboardEvent } from 'react';
import type { Attempt } from './attempt';
import { Card, labelOf, sorted, Suit, SUITS, WILD } from './Card';
import { Dialog } from './Dialog';

interface Props {
  seat: number;
  playable: readonly Game.Card[];
  isOwnTurn: boolean;
  attempt: Attempt;
}

export function Hand({ seat, playable, isOwnTurn, attempt }: Props) {
  const world = useWorld();
  const cards = sorted(useRow('hands', seat)?.cards ?? []);
  const [wild, setWild] = useState<Game.Card | null>(null);
  if (wild && !isOwnTurn) setWild(null);

  const ref = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (isOwnTurn && !wild) enabledIn(ref.current!)[0]?.focus({ preventScroll: true });
  }, [isOwnTurn, wild]);

  const play = (card: Game.Card, suit: Game.Suit) => {
    setWild(null);
    attempt(world.play(card, suit));
  };
  // The suit of the last card does not matter.
  const choose = (card: Game.Card) => (card.rank === WILD && cards.length > 1 ? setWild(card) : play(card, card.suit));

  return (
    <footer>
      <div
        ref={ref}
        className={isOwnTurn ? 'hand own' : 'hand'}
        role="group"
        aria-label="Your hand"
        style={{ '--count': cards.length } as CSSProperties}
        onKeyDown={step}
      >
        {cards.map((card, i) => (
          <button
            key={labelOf(card)}
            style={{ '--offset': cards.length <= 7 ? i - (cards.length - 1) / 2 : 0 } as CSSProperties}
            disabled={!playable.some((other) => labelOf(other) === labelOf(card))}
            onClick={() => choose(card)}
          >
            <Card card={card} />
          </button>
        ))}
      </div>
      <p className="hint keys">
        <kbd>←</kbd> <kbd>→</kbd> choose <kbd>Enter</kbd> play <kbd>D</kbd> draw
      </p>
      {wild && (
        <Dialog title="Choose the next suit" onClose={() => setWild(null)}>
          <div className="suits" onKeyDown={step}>
            {SUITS.map((suit) => (
              <button key={suit} onClick={() => play(wild, suit)}>
                <Suit suit={suit} />
                <small>{cards.filter((card) => card.suit === suit && card.rank !== WILD).length} in hand</small>
              </button>
            ))}
          </div>
        </Dialog>
      )}
    </footer>
  );
}

const enabledIn = (group: Element) => [...group.querySelectorAll<HTMLElement>('button:enabled')];

/** The left and right arrow keys move the focus within a group of buttons. */
function step({ key, currentTarget, target }: KeyboardEvent) {
  const direction = Number(key === 'ArrowRight') - Number(key === 'ArrowLeft');
  const buttons = enabledIn(currentTarget);
  if (direction !== 0) buttons.at((buttons.indexOf(target as HTMLElement) + direction) % buttons.length)?.focus();
}
