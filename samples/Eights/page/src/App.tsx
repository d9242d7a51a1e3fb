import { WorldProvider, type Waiting } from 'egregore/react';
import { useEffect, useState } from 'react';
import { Goal } from './Goal';
import { Lobby, NameField } from './Lobby';
import { PRACTICE, type Destination } from './places';
import { Room } from './Room';

export function App() {
  const [name, setName] = useState(localStorage.getItem('name') ?? '');
  const [destination, setDestination] = useState(readAddress);
  // A newcomer who follows an invitation gets to choose a name first.
  const [isNew, setIsNew] = useState(!name && Boolean(destination?.room ?? destination?.invitation));
  useEffect(() => {
    const follow = () => setDestination(readAddress());
    addEventListener('popstate', follow);
    return () => removeEventListener('popstate', follow);
  }, []);

  const rename = (name: string) => {
    localStorage.setItem('name', name);
    setName(name);
  };
  const go = (to: Destination) => {
    history.pushState(null, '', location.pathname);
    setDestination(to);
  };

  if (!destination) return <Lobby name={name} onRename={rename} onGo={go} />;
  if (isNew) {
    const enter = () => {
      // With a stored name, a reload does not ask again.
      rename(name || 'Guest');
      setIsNew(false);
    };
    return (
      <main className="notice">
        <h1>You are invited</h1>
        <Goal />
        <form className="start" action={enter}>
          <NameField name={name} onRename={rename} />
          <button className="primary">Join the table</button>
        </form>
      </main>
    );
  }

  const fallback = ({ text, error, retry }: Waiting) => (
    <main className="notice">
      {!error && <span className="spinner" />}
      <p role={error ? 'alert' : 'status'}>{text || 'Taking a seat…'}</p>
      <div className="buttons">
        {error && <button onClick={retry}>Try again</button>}
        {text && destination.room && !destination.spectate && (
          <button onClick={() => setDestination({ room: destination.room, spectate: true })}>Watch</button>
        )}
        <button onClick={() => go(null)}>Back to the lobby</button>
      </div>
    </main>
  );
  return (
    <WorldProvider name={name || 'Guest'} {...destination} hostUi="dialogs" fallback={fallback}>
      <Room onLeave={() => go(null)} onSit={(room) => setDestination({ room })} />
    </WorldProvider>
  );
}

function readAddress(): Destination {
  const query = new URLSearchParams(location.search);
  if (location.hash.startsWith('#join=')) return { invitation: location.hash };
  if (query.get('host') === 'device') return PRACTICE;
  const room = query.get('room');
  return room ? { room, spectate: query.has('watch') } : null;
}
