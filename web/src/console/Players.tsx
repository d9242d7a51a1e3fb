import { Fragment, useEffect, useState } from 'react';
import { formatLabel, formatPeer } from '../ui/format';
import { CallForm } from './Call';
import { RowTable } from './Rows';
import { TrustCard, TrustScore } from './Trust';
import { act, download, LIVE_MS, useApi } from './api';
import { Button, Card, DialogButton, PlayerLink, Problem, ReasonField, RoomLink, since, Table, timeOf } from './parts';
import type { PlayerDetails, PlayerEntry } from './types';

const TYPING_MS = 200;
const FOUND_MAX = 50;
const DURATIONS = {
  '10 minutes': 10,
  '1 hour': 60,
  '1 day': 1_440,
  '7 days': 10_080,
  '30 days': 43_200,
  '100 years': 52_560_000,
};

/** `AccountInfo` of the accounts module. */
interface Account {
  createdMs: number;
  roles: string[];
  logins: { provider: string; label: string }[];
  ban?: { endsMs: number; reason: string };
}

export function PlayersPage() {
  const [typed, setTyped] = useState('');
  const [find, setFind] = useState('');
  useEffect(() => {
    const timer = setTimeout(() => setFind(typed), TYPING_MS);
    return () => clearTimeout(timer);
  }, [typed]);
  const { data, error } = useApi<PlayerEntry[]>(`console/players?${new URLSearchParams({ find })}`, 2 * LIVE_MS);
  const id = find.trim().toLowerCase();
  return (
    <>
      <h1>Players</h1>
      <input
        type="search"
        autoFocus
        maxLength={64}
        aria-label="Name or id"
        placeholder="The start of a name or an id"
        onChange={(event) => setTyped(event.target.value)}
      />
      <Problem error={error} />
      <Card title={find ? 'Found' : 'Seen last'}>
        <Table
          id="players"
          label="Players"
          empty={find ? 'No name or id begins with that.' : 'Nobody has played yet.'}
          rows={data}
          keyOf={({ player }) => player}
          columns={[
            ['Name', ({ player, name }) => <PlayerLink id={player} name={name} />],
            ['Status', (entry) => <Presence entry={entry} />],
            ['Trust', ({ trust }) => <TrustScore trust={trust} />],
            ['First seen', ({ firstMs }) => timeOf(firstMs)],
            ['Id', ({ player }) => <code>{player}</code>],
          ]}
        />
        {data?.length === FOUND_MAX && (
          <p className="small">These are the first {FOUND_MAX}. Type more to find others.</p>
        )}
        {data?.length === 0 && /^[0-9a-f]{32}$/.test(id) && <a href={`#/players/${id}`}>Open this id anyway</a>}
      </Card>
    </>
  );
}

function Presence({ entry: { online, seenMs } }: { entry: PlayerEntry }) {
  if (online.length === 0) return seenMs ? `Offline, seen ${since(seenMs)} ago` : 'Not in the directory';
  return (
    <>
      <span className="good">Online</span> in
      {online.map((room) => (
        <Fragment key={room}>
          {' '}
          <RoomLink room={room} />
        </Fragment>
      ))}
    </>
  );
}

export function PlayerPage({ id }: { id: string }) {
  const path = `console/players/${encodeURIComponent(id)}`;
  const { data, error } = useApi<PlayerDetails>(path, 2 * LIVE_MS);
  // The route exists only in a game with accounts.
  const account = useApi<Account>(`accounts/${encodeURIComponent(id)}`).data;
  if (!data) return <Problem error={error} />;
  const { entry, sanctions, penalty, rows, timeMs } = data;
  const name = formatPeer(id, entry.name);
  const impose = (label: 'Mute' | 'Ban', effect: string) => {
    const route = `${path}/${label.toLowerCase()}`;
    return sanctions.some(({ kind, endsMs }) => kind === label && endsMs > timeMs) ? (
      <Button label={`Lift the ${label.toLowerCase()}`} action={() => act('DELETE', route)} />
    ) : (
      <DialogButton
        label={label}
        title={
          <>
            {label} <bdi>{name}</bdi>
          </>
        }
        action={({ minutes, reason }) => act('PUT', route, { minutes: Number(minutes), reason })}
      >
        <p>{effect}</p>
        <label>
          Duration
          <select name="minutes" defaultValue={60}>
            {Object.entries(DURATIONS).map(([text, minutes]) => (
              <option key={text} value={minutes}>
                {text}
              </option>
            ))}
          </select>
        </label>
        <ReasonField />
      </DialogButton>
    );
  };
  return (
    <>
      <div className="bar">
        <h1>
          <bdi>{name}</bdi>
        </h1>
        {entry.online.length > 0 && (
          <DialogButton
            label="Kick"
            title={
              <>
                Kick <bdi>{name}</bdi>
              </>
            }
            action={(form) => act('POST', `${path}/kick`, form)}
          >
            <p>The player is disconnected, and can join again.</p>
            <ReasonField />
          </DialogButton>
        )}
        {impose('Mute', 'The player cannot chat in any room.')}
        {impose('Ban', 'The player is disconnected, and cannot join any room, or buy and sell.')}
        <Button label="Export" role="host" action={() => download(`${path}/export`, `player-${id}.json`)} />
        <DialogButton
          label="Delete"
          role="host"
          title={
            <>
              Delete <bdi>{name}</bdi>
            </>
          }
          action={() => act('DELETE', path)}
        >
          <p>
            This permanently deletes the player's account, account rows and name, and withdraws its listings. Its bans,
            its entries in the ledger and its rows in rooms stay.
          </p>
        </DialogButton>
      </div>
      <p className="small" id="presence">
        <Presence entry={entry} /> · <code>{id}</code>
      </p>
      {account && <p className="small">{describe(account)}</p>}
      <Problem error={error} />
      {account?.ban && (
        <Problem error={new Error(`Banned until ${timeOf(account.ban.endsMs)}: ${account.ban.reason}`)} />
      )}
      {penalty.penalty && (
        <Problem error={new Error(`Anti-cheat, for ${penalty.minutes} more min: ${penalty.penalty}`)} />
      )}
      <div className="columns wide-left">
        <div>
          <TrustCard player={data} />
          <Card title="Account rows">
            {Object.entries(rows).map(([table, own]) => (
              <section key={table} className="bounded" tabIndex={0}>
                <h3>{formatLabel(table)}</h3>
                <RowTable id={`rows-${table}`} rows={own} names={new Map([[id, entry.name]])} />
              </section>
            ))}
            {Object.keys(rows).length === 0 && (
              <p className="small">The game has no account-scoped table. Its rows are in the rooms.</p>
            )}
          </Card>
          <Card title="Sanctions">
            <Table
              id="sanctions"
              label="Sanctions"
              rows={sanctions}
              columns={[
                [
                  'What',
                  ({ kind, endsMs }) => (endsMs > timeMs ? <strong className="bad">{kind}, active</strong> : kind),
                ],
                ['From', ({ startsMs }) => timeOf(startsMs)],
                ['Until', ({ kind, endsMs }) => (kind === 'Kick' ? '–' : timeOf(endsMs))],
                ['By', ({ author }) => author],
                ['Reason', ({ reason }) => <span className="text">{reason}</span>],
              ]}
            />
          </Card>
          <Card title="Last rooms">
            <Table
              id="visits"
              label="Last rooms"
              rows={entry.visits}
              columns={[
                ['Room', ({ room }) => <RoomLink room={room} />],
                ['Seen', ({ atMs }) => timeOf(atMs)],
                ['Its rows', ({ room }) => <a href={`#/rooms/${room}/rows/${id}`}>Show</a>],
              ]}
            />
          </Card>
        </div>
        <Card title="Grant or refund">
          <CallForm players={[{ peer: id, name }]} />
        </Card>
      </div>
    </>
  );
}

function describe({ createdMs, logins, roles }: Account): string {
  if (!createdMs) return 'A guest, without an account.';
  const signIns = logins.map(({ provider, label }) => (label ? `${provider} (${label})` : provider)).join(', ');
  return `Account since ${timeOf(createdMs)} · Signs in with: ${signIns || 'nothing'} · Roles: ${roles.join(', ') || 'none'}`;
}
