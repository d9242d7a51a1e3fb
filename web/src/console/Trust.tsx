import { Incidents } from './Incidents';
import { LIVE_MS, useApi } from './api';
import { Card, Table } from './parts';
import type { IncidentInfo, PlayerDetails } from './types';

const NEWCOMER_TRUST = 0.5;

const duration = (hours: number) => (hours < 1 ? `${Math.round(60 * hours)} min` : `${Math.round(hours)} h`);

export function TrustScore({ trust }: { trust: number }) {
  return (
    <span className={trust < NEWCOMER_TRUST ? 'bad' : undefined}>
      <meter aria-hidden value={trust} low={NEWCOMER_TRUST} high={NEWCOMER_TRUST} optimum={1} />{' '}
      {Math.round(100 * trust)} %
    </span>
  );
}

/** How a player's trust has come about, and its recent incidents. `ReputationTable` explains the formula. */
export function TrustCard({ player: { entry, fairHours, chargedHours } }: { player: PlayerDetails }) {
  const incidents = useApi<IncidentInfo[]>('incidents', 2 * LIVE_MS).data?.filter(({ peer }) => peer === entry.player);
  const changes = [
    { cause: 'Joined as a new player', trust: NEWCOMER_TRUST },
    { cause: `Played fairly for ${duration(fairHours)}`, trust: (1 + fairHours) / (2 + fairHours) },
  ];
  if (chargedHours > 0) changes.push({ cause: `Lost ${duration(chargedHours)} for cheating`, trust: entry.trust });
  return (
    <Card title="Trust" id="trust" aside={<TrustScore trust={entry.trust} />}>
      <Table
        id="trust-changes"
        label="Changes of trust"
        rows={changes}
        columns={[
          ['Cause', ({ cause }) => cause],
          ['Trust after it', ({ trust }) => <TrustScore trust={trust} />],
        ]}
      />
      <p className="small">Trust weights the player's votes. Below 50 %, they do not count.</p>
      {!!incidents?.length && <Incidents incidents={incidents} />}
    </Card>
  );
}
