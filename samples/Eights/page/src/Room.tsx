import { useEvent, useRow, useStatus, useWorld, useWorldValue } from 'egregore/react';
import { useEffect, useState } from 'react';
import type { Attempt } from './attempt';
import { Dialog } from './Dialog';
import { Gathering } from './Gathering';
import { Goal } from './Goal';
import { addressOf } from './places';
import { Round } from './Round';
import './room.css';

export function Room({ onLeave, onSit }: { onLeave: () => void; onSit: (room: string) => void }) {
  const world = useWorld();
  const status = useStatus();
  const round = useRow('rounds', 0);
  const spectators = useWorldValue((world) => world.spectators.map(({ name }) => name));
  const [problem, setProblem] = useState('');
  const [showsRules, setShowsRules] = useState(false);
  const attempt: Attempt = (call) => call.catch((error: Error) => setProblem(error.message));
  useEvent('onNotice', setProblem);
  useEffect(() => {
    const timer = setTimeout(setProblem, 4_000, '');
    return () => clearTimeout(timer);
  }, [problem]);

  useEffect(() => history.replaceState(null, '', addressOf(world)), [world]);

  return (
    <main className="room">
      <nav>
        <button onClick={onLeave}>Leave</button>
        <span className="hint" title={spectators.join(', ')}>
          {spectators.length > 0 && `${spectators.length} watching`}
        </span>
        <div className="buttons">
          {world.host && <button onClick={world.host.openPanel}>{world.host.invitation ? 'Friends' : 'Pause'}</button>}
          <button onClick={() => setShowsRules(true)}>Rules</button>
        </div>
      </nav>
      {round && !round.isOver ? (
        <Round round={round} attempt={attempt} />
      ) : (
        <Gathering attempt={attempt} onSit={() => onSit(world.room!)} />
      )}
      <p className="toast" role="status">
        {status.text || problem}
      </p>
      {showsRules && (
        <Dialog title="Rules" onClose={() => setShowsRules(false)}>
          <Goal />
          <p>An 8 lets you choose the next suit. If you cannot play, draw a card, which ends your turn.</p>
          <button onClick={() => setShowsRules(false)}>Got it</button>
        </Dialog>
      )}
    </main>
  );
}
