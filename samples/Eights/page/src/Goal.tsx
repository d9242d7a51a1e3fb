import { Card } from './Card';

/** The whole game in one sentence and one picture. */
export function Goal() {
  return (
    <div className="goal">
      <p>
        Be the first to <strong>get rid of your cards</strong>.
      </p>
      <div className="examples">
        <figure className="pile">
          <Card card={{ suit: 'Hearts', rank: 5 }} />
          <figcaption>On this, play</figcaption>
        </figure>
        <figure>
          <Card card={{ suit: 'Hearts', rank: 13 }} />
          <figcaption>same suit,</figcaption>
        </figure>
        <figure>
          <Card card={{ suit: 'Spades', rank: 5 }} />
          <figcaption>same rank,</figcaption>
        </figure>
        <figure>
          <Card card={{ suit: 'Clubs', rank: 8 }} />
          <figcaption>or any 8</figcaption>
        </figure>
      </div>
    </div>
  );
}
