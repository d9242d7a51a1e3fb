import { act, download, LIVE_MS, useApi } from './api';
import { Button, Card, PlayerLink, Problem } from './parts';
import type { AppealInfo, IncidentInfo } from './types';

export function AntiCheatPage() {
  const { data: incidents, error } = useApi<IncidentInfo[]>('incidents', LIVE_MS);
  const appeals = useApi<AppealInfo[]>('appeals', 2 * LIVE_MS).data;
  return (
    <>
      <h1>Anti-cheat</h1>
      <Problem error={error} />
      <Card title="Appeals" id="appeals">
        {appeals?.length === 0 && <p className="small">No appeals are pending.</p>}
        {appeals?.map(({ peer, name, text, penalty }) => (
          <section key={peer}>
            <PlayerLink id={peer} name={name} /> · {penalty}
            <blockquote className="text">{text}</blockquote>
            <div className="bar">
              <Button label="Lift the penalty" action={() => act('POST', `appeals/${peer}`, { isGranted: true })} />
              <Button label="Uphold it" action={() => act('POST', `appeals/${peer}`, { isGranted: false })} />
            </div>
          </section>
        ))}
      </Card>
      <Card title="Suspected rule violations, and players' reports">
        {incidents && <Incidents incidents={incidents} />}
      </Card>
    </>
  );
}

/** Each incident's timeline, the newest step first, and its evidence. */
export function Incidents({ incidents }: { incidents: IncidentInfo[] }) {
  return (
    <div id="incidents" tabIndex={0} role="region" aria-label="Incidents">
      {incidents.length === 0 && (
        <p className="small">No suspects. Players check each other, and the server acts on its own evidence.</p>
      )}
      {incidents.map(({ id, peer, name, steps, hasEvidence }) => (
        <section key={`${peer} ${id}`}>
          <PlayerLink id={peer} name={name} />
          {steps.every(({ type }) => type === 'Seen' || type === 'Reported') && ' · the server has no evidence'}{' '}
          {hasEvidence && (
            <Button
              label="Download the signed evidence"
              role="auditor"
              action={() => download(`incidents/${id}/evidence?player=${peer}`, `incident-${id}.accusation`)}
            />
          )}
          {steps.toReversed().map(({ timeMs, type, text }, i) => (
            <p key={i} className={`step ${type.toLowerCase()}`}>
              <time>{new Date(timeMs).toLocaleTimeString('en-GB')}</time> {text}
            </p>
          ))}
        </section>
      ))}
    </div>
  );
}
