import { useRow, useRows, useWorld } from 'egregore/react';
import { useState } from 'react';
import type { Attempt } from './attempt';
import { Card, labelOf, sorted } from './Card';
import { Goal } from './Goal';
import { Avatar, nameOf } from './Seat';

const NUMBERS = [0, 1, 2, 3, 4, 5];

/** The table before and between rounds. */
export function Gathering({ attempt, onSit }: { attempt: Attempt; onSit: () => void }) {
  const world = useWorld();
  const seats = useRows('seats');
  const hasResult = useRow('rounds', 0) !== undefined;
  return (
    <div className="gathering">
      {hasResult ? <Result /> : <Goal />}
      <ul className="seats">
        {NUMBERS.map((number) => (
          <Place key={number} number={number} attempt={attempt} />
        ))}
      </ul>
      <div className="buttons">
        {world.host?.kind !== 'device' && <Invite />}
        {world.isSpectator ? (
          <button className="primary" disabled={seats.filter((seat) => seat.player).length === 6} onClick={onSit}>
            Take a seat
          </button>
        ) : (
          <button
            className="primary"
            autoFocus={!hasResult}
            disabled={seats.length < 2}
            onClick={() => attempt(world.deal())}
          >
            {seats.length < 2 ? 'Waiting for players' : hasResult ? 'Deal again' : 'Deal'}
          </button>
        )}
      </div>
    </div>
  );
}

function Place({ number, attempt }: { number: number; attempt: Attempt }) {
  const world = useWorld();
  const seat = useRow('seats', number);
  const wins = useRow('records', seat?.player ?? world.self)?.wins ?? 0;
  if (seat?.player) {
    return (
      <li className="place">
        <Avatar sitter={seat} />
        <b>{nameOf(world, seat)}</b>
        <small>{seat.isAway ? 'Away' : `${wins} ${wins === 1 ? 'win' : 'wins'}`}</small>
      </li>
    );
  }
  return (
    <li>
      <button
        className={seat ? 'place' : 'place empty'}
        disabled={world.isSpectator}
        onClick={() => attempt(world.setBot(number, !seat))}
      >
        {seat ? <Avatar sitter={seat} /> : <span className="avatar">+</span>}
        <b>{seat ? nameOf(world, seat) : 'Free seat'}</b>
        {!world.isSpectator && <small>{seat ? 'Remove bot' : 'Add a bot'}</small>}
      </button>
    </li>
  );
}

/** The server reveals all hands when the round is over. */
function Result() {
  const world = useWorld();
  const [winner, ...others] = useRows('hands')
    .map((hand) => ({ ...hand, number: hand.seat }))
    .sort((a, b) => a.cards.length - b.cards.length || a.seat - b.seat);
  if (!winner) return null;
  const isOwn = winner.player === world.self;
  return (
    <section className={isOwn ? 'result own' : 'result'}>
      <Avatar sitter={winner} />
      <h1 role="alert">{isOwn ? 'You win!' : `${nameOf(world, winner)} wins`}</h1>
      <ul>
        {others.map((hand) => (
          <li key={hand.seat}>
            <b>{nameOf(world, hand)}</b>
            <span className="left">
              {sorted(hand.cards).map((card) => (
                <Card key={labelOf(card)} card={card} />
              ))}
            </span>
          </li>
        ))}
      </ul>
    </section>
  );
}

function Invite() {
  const { host, room } = useWorld();
  const [isCopied, setIsCopied] = useState(false);
  const invite = async () => {
    const url = new URL(`?room=${room}`, location.href).href;
    try {
      await navigator.clipboard.writeText(url);
      setIsCopied(true);
    } catch {
      prompt('Send this link to your friends:', url);
    }
  };
  return (
    <button onClick={host?.openPanel ?? invite} onBlur={() => setIsCopied(false)}>
      {isCopied ? 'Link copied' : 'Invite friends'}
    </button>
  );
}
