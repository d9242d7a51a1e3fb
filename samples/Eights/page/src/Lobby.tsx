import { listHosts, type HostKind, type RoomOptions } from 'egregore';
import { useAccount, useLeaderboard, useRooms, useWorld, WorldProvider } from 'egregore/react';
import { useEffect, useState } from 'react';
import { Dialog } from './Dialog';
import { Goal } from './Goal';
import { PRACTICE, type Destination } from './places';
import './lobby.css';

interface NameProps {
  name: string;
  onRename: (name: string) => void;
}

export function Lobby({ name, onRename, onGo }: NameProps & { onGo: (to: Destination) => void }) {
  const [isCreating, setIsCreating] = useState(false);
  const [hosts, setHosts] = useState<HostKind[]>([]);
  useEffect(() => void listHosts().then(setHosts), []);
  const hasServer = hosts.includes('server');
  const create = (options: RoomOptions) => onGo({ create: true, options });
  return (
    <main className="lobby">
      <header>
        <h1>Eights</h1>
        <Goal />
        <div className="start">
          <NameField name={name} onRename={onRename} />
          {hasServer && (
            <>
              <button className="primary" onClick={() => create({ bots: 2 })}>
                Play with bots
              </button>
              <button onClick={() => setIsCreating(true)}>New table</button>
            </>
          )}
        </div>
        {hosts.includes('device') && <WithoutServer hosts={hosts} onGo={onGo} />}
      </header>
      {hasServer && (
        <div className="panels">
          <section className="panel">
            <h2>Tables</h2>
            <Tables onGo={onGo} />
          </section>
          <section className="panel">
            <h2>Most wins</h2>
            {/* Without a room, the provider joins the main world. */}
            <WorldProvider name={name || 'Guest'} fallback={({ text }) => <p className="hint">{text || 'Loading…'}</p>}>
              <Leaders />
            </WorldProvider>
            <SignIn />
          </section>
        </div>
      )}
      {isCreating && <NewTable onCreate={create} onClose={() => setIsCreating(false)} />}
    </main>
  );
}

export function NameField({ name, onRename }: NameProps) {
  return (
    <input
      aria-label="Your name"
      placeholder="Your name"
      autoComplete="nickname"
      maxLength={16}
      defaultValue={name}
      onBlur={({ currentTarget }) => onRename(currentTarget.value.trim())}
      onKeyDown={({ key, currentTarget }) => key === 'Enter' && onRename(currentTarget.value.trim())}
    />
  );
}

function WithoutServer({ hosts, onGo }: { hosts: HostKind[]; onGo: (to: Destination) => void }) {
  const hasServer = hosts.includes('server');
  return (
    <form className="start" action={(form) => onGo({ invitation: `${form.get('code')}` })}>
      {hasServer && <small>Or without the server:</small>}
      <button type="button" value="device" className={hasServer ? '' : 'primary'} onClick={() => onGo(PRACTICE)}>
        Practice
      </button>
      {hosts.includes('friends') && (
        <>
          <button type="button" value="friends" onClick={() => onGo({ host: 'friends' })}>
            Host for friends
          </button>
          <input name="code" aria-label="A friend's code" placeholder="Friend's code" autoComplete="off" required />
          <button>Use code</button>
        </>
      )}
    </form>
  );
}

const CHOICES = [
  { field: 'handSize', title: 'Cards to start with', values: [3, 5, 7] },
  { field: 'turnSeconds', title: 'Seconds for a turn', values: [15, 30, 60] },
  { field: 'bots', title: 'Bots', values: [0, 1, 2, 3, 4, 5] },
] as const;

function NewTable({ onCreate, onClose }: { onCreate: (options: RoomOptions) => void; onClose: () => void }) {
  const [options, setOptions] = useState({ handSize: 5, turnSeconds: 30, bots: 0 });
  return (
    <Dialog title="New table" onClose={onClose}>
      <form className="options" action={() => onCreate(options)}>
        {CHOICES.map(({ field, title, values }) => (
          <fieldset key={field}>
            <legend>{title}</legend>
            {values.map((value) => (
              <label key={value}>
                <input
                  type="radio"
                  name={field}
                  checked={options[field] === value}
                  onChange={() => setOptions({ ...options, [field]: value })}
                />
                {value}
              </label>
            ))}
          </fieldset>
        ))}
        <button className="primary">Open the table</button>
      </form>
    </Dialog>
  );
}

function Tables({ onGo }: { onGo: (to: Destination) => void }) {
  const { rooms, error } = useRooms();
  if (error || !rooms) return <p className="hint">{error?.message ?? 'Loading…'}</p>;
  if (rooms.length === 0) return <p className="hint">Nobody is playing yet. Open a table, and invite your friends.</p>;
  return (
    <ul className="tables">
      {rooms.map(({ room, listing, players, playersMax, isLocked }) => (
        <li key={room}>
          <div>
            <b>{listing.names.join(', ')}</b>
            <small>
              {isLocked ? 'Playing' : 'Open'} · {players + listing.bots}/{playersMax} · {listing.handSize} cards ·{' '}
              {listing.turnSeconds} s
            </small>
          </div>
          <button onClick={() => onGo({ room, spectate: true })}>Watch</button>
          {!isLocked && players < playersMax && (
            <button className="primary" onClick={() => onGo({ room })}>
              Join
            </button>
          )}
        </li>
      ))}
    </ul>
  );
}

function Leaders() {
  const { self } = useWorld();
  const board = useLeaderboard('records.wins', { top: 5 });
  if (!board) return <p className="hint">Loading…</p>;
  if (board.count === 0) return <p className="hint">Nobody has won yet. Be the first.</p>;
  const { top, own } = board;
  const entries = own && !top.some(({ player }) => player === self) ? [...top, own] : top;
  return (
    <ol className="leaders">
      {entries.map(({ player, rank, name, score }) => (
        <li key={player} aria-current={player === self}>
          <span className="rank">{rank}</span>
          <span className="name">
            {name} {player === self && <small>(you)</small>}
          </span>
          <b>{score}</b>
        </li>
      ))}
    </ol>
  );
}

function SignIn() {
  const { account, error } = useAccount();
  const [problem, setProblem] = useState('');
  const attempt = (action: Promise<void>) =>
    action.then(
      () => setProblem(''),
      (error: Error) => setProblem(error.message),
    );
  if (!account) return error && <p role="alert">{error.message}</p>;
  return (
    <div className="account">
      {account.isGuest ? (
        <>
          <p className="hint">Sign in to keep your wins on every device.</p>
          <div className="buttons">
            <button onClick={() => attempt(account.addPasskey())}>Add a passkey</button>
            <button onClick={() => attempt(account.signInWithPasskey())}>Use my passkey</button>
            {account.providers.map(({ name, title }) => (
              <button key={name} onClick={() => attempt(account.signIn(name))}>
                Sign in with {title}
              </button>
            ))}
          </div>
        </>
      ) : (
        <p className="hint">
          You are signed in. <a href={account.pageUrl}>Manage your account</a>
        </p>
      )}
      {(problem || account.problem) && <p role="alert">{problem || account.problem}</p>}
    </div>
  );
}
