import type { Game } from 'egregore';
import { useEvent, useRow, useRows, useTime, useWorld } from 'egregore/react';
import { useEffect, useState, type CSSProperties } from 'react';
import type { Attempt } from './attempt';
import { Card, labelOf, rankOf, Suit, WILD } from './Card';
import { Hand } from './Hand';
import { Avatar, nameOf } from './Seat';
import './round.css';

export function Round({ round, attempt }: { round: Game.Round; attempt: Attempt }) {
  const world = useWorld();
  const seats = useRows('seats');
  const own = seats.find((seat) => seat.player === world.self);
  const playable = useRow('hints', 0)?.cards ?? [];
  const isOwnTurn = own?.number === round.turn;
  const mustDraw = isOwnTurn && playable.length === 0;
  // In the order of play, beginning after the player's own seat.
  const after = ({ number }: Game.Seat) => (number + 5 - (own?.number ?? 5)) % 6;
  const others = seats.filter((seat) => seat !== own).sort((a, b) => after(a) - after(b));
  const active = seats.find((seat) => seat.number === round.turn)!;

  const [lastMove, setLastMove] = useState('');
  useEvent('onMoved', ({ seat, played }) => {
    const who = seat === own?.number ? 'You' : nameOf(world, world.seats.get(seat) ?? { number: seat, player: null });
    setLastMove(`${who} ${played ? `played the ${labelOf(played)}` : 'drew a card'}.`);
  });

  const draw = () => attempt(world.draw());
  useEffect(() => {
    if (!isOwnTurn) return;
    const onKey = ({ key, repeat, ctrlKey, metaKey }: KeyboardEvent) => {
      if (key === 'd' && !repeat && !ctrlKey && !metaKey && !document.querySelector('dialog')) draw();
    };
    addEventListener('keydown', onKey);
    return () => removeEventListener('keydown', onKey);
  });

  return (
    <div className="round">
      <ul className="others">
        {others.map((seat) => (
          <Opponent key={seat.number} seat={seat} isActive={seat === active} />
        ))}
      </ul>
      <div className="felt">
        <div className="piles">
          <button
            key={String(mustDraw)}
            className={mustDraw ? 'deck needed' : 'deck'}
            autoFocus={mustDraw}
            disabled={!isOwnTurn}
            onClick={draw}
          >
            <Card />
            <span className="label">Draw</span>
          </button>
          <Discards round={round} />
        </div>
        <p className="hint" aria-live="polite">
          {lastMove || 'The first player without cards wins.'}
        </p>
      </div>
      <div className={isOwnTurn ? 'prompt own' : 'prompt'}>
        <p aria-live="polite">
          {!isOwnTurn ? (
            `${nameOf(world, active)} is ${active.isAway ? 'away' : 'thinking'}…`
          ) : mustDraw ? (
            'Nothing fits. Draw a card.'
          ) : (
            <>
              Your turn: play <Suit suit={round.suit} />
              {round.top.rank !== WILD && `, ${rankOf(round.top)}`} or 8
            </>
          )}
        </p>
        {active.player && <Timer key={round.endsAtMs} endsAtMs={Number(round.endsAtMs)} />}
      </div>
      {own ? (
        <Hand seat={own.number} playable={playable} isOwnTurn={isOwnTurn} attempt={attempt} />
      ) : (
        <p className="hint watching">You are watching. You can take a seat after this round.</p>
      )}
    </div>
  );
}

function Opponent({ seat, isActive }: { seat: Game.Seat; isActive: boolean }) {
  const world = useWorld();
  const backs = Math.min(seat.cardCount, 7);
  return (
    <li className={seat.isAway ? 'away' : ''} aria-current={isActive}>
      <Avatar sitter={seat} />
      <b>{nameOf(world, seat)}</b>
      <span className="fan">
        {Array.from({ length: backs }, (_, i) => (
          <span key={i} style={{ '--offset': i - (backs - 1) / 2 } as CSSProperties}>
            <Card />
          </span>
        ))}
      </span>
      <small className={seat.cardCount === 1 ? 'last' : ''}>
        {seat.isAway ? 'Away' : seat.cardCount === 1 ? 'Last card' : `${seat.cardCount} cards`}
      </small>
    </li>
  );
}

/** The top card, on the last few that this page has seen there. */
function Discards({ round: { top, suit } }: { round: Game.Round }) {
  const [cards, setCards] = useState([top]);
  const isTop = (card: Game.Card) => labelOf(card) === labelOf(top);
  if (!isTop(cards.at(-1)!)) setCards([...cards.filter((card) => !isTop(card)).slice(-3), top]);
  return (
    <div className="discards">
      {cards.map((card) => (
        <span key={labelOf(card)} aria-hidden={!isTop(card)} style={{ rotate: `${((card.rank * 7) % 19) - 9}deg` }}>
          <Card card={card} />
        </span>
      ))}
      {top.rank === WILD && (
        <span className="wanted">
          <Suit suit={suit} />
        </span>
      )}
    </div>
  );
}

function Timer({ endsAtMs }: { endsAtMs: number }) {
  const turnSeconds = useRow('setups', 0)!.turnSeconds;
  const seconds = Math.min(turnSeconds, Math.max(0, (endsAtMs - useTime(250)) / 1000));
  return (
    <span className="timer" role="timer" style={{ '--left': seconds / turnSeconds } as CSSProperties}>
      {Math.ceil(seconds)}
    </span>
  );
}
