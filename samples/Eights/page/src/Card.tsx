import type { Game } from 'egregore';
import './card.css';

export const WILD = 8;
export const SUITS: readonly Game.Suit[] = ['Clubs', 'Diamonds', 'Spades', 'Hearts'];

const RANKS = ['', 'ace', '2', '3', '4', '5', '6', '7', '8', '9', '10', 'jack', 'queen', 'king'];

const SHAPES: Record<Game.Suit, string> = {
  Clubs:
    'M12 1.5a5 5 0 0 0-4.3 7.6 5 5 0 1 0 3 8.2c-.3 2.2-1.2 3.8-2.7 5.2h8c-1.5-1.4-2.4-3-2.7-5.2a5 5 0 1 0 3-8.2A5 5 0 0 0 12 1.5z',
  Diamonds: 'M12 1q3.8 6.2 9 11-5.2 4.8-9 11-3.8-6.2-9-11 5.2-4.8 9-11z',
  Spades:
    'M12 1C9 5.5 2 9.5 2 14.3c0 4.5 6 6.2 8.8 2.5-.3 2.5-1.2 4.2-2.8 5.7h8c-1.6-1.5-2.5-3.2-2.8-5.7C16 20.5 22 18.8 22 14.3 22 9.5 15 5.5 12 1z',
  Hearts: 'M12 22.5C9 17.5 1.5 13.5 1.5 7.8 1.5 1.8 9.8.3 12 6.5 14.2.3 22.5 1.8 22.5 7.8c0 5.7-7.5 9.7-10.5 14.7z',
};

/** The rank as printed on the card: A, 2 to 10, J, Q or K. */
export const rankOf = ({ rank }: Game.Card) => RANKS[rank]!.replace(/^([a-z]).*/, '$1').toUpperCase();

/** The label for screen readers, such as "queen of hearts". */
export const labelOf = (card: Game.Card) => `${RANKS[card.rank]} of ${card.suit.toLowerCase()}`;

/** Sorts by suit and rank, with the 8s last. */
export const sorted = (cards: readonly Game.Card[]) => cards.toSorted((a, b) => order(a) - order(b));

const order = ({ suit, rank }: Game.Card) => (rank === WILD ? 100 : 0) + 14 * SUITS.indexOf(suit) + rank;

export function Suit({ suit }: { suit: Game.Suit }) {
  return (
    <svg className={`suit ${suit}`} viewBox="0 0 24 24" role="img" aria-label={suit.toLowerCase()}>
      <path d={SHAPES[suit]} />
    </svg>
  );
}

/** A card's face, or its back if there is no card. Its width is the CSS variable `--card`. */
export function Card({ card }: { card?: Game.Card }) {
  if (!card) return <span className="card back" />;
  return (
    <span className={`card ${card.suit} ${card.rank === WILD ? 'wild' : ''}`} role="img" aria-label={labelOf(card)}>
      <span className="corner">
        {rankOf(card)}
        <Suit suit={card.suit} />
      </span>
      <Suit suit={card.suit} />
    </span>
  );
}
