import { fetchAsOperator } from './key';
import type { IncidentInfo } from './types';

/** The dashboard's section on players who broke the rules: each incident's timeline and evidence. */
export function showIncidents(incidents: readonly IncidentInfo[]): void {
  const list = document.getElementById('incidents')!;
  while (list.children.length > incidents.length) list.lastElementChild!.remove();
  incidents.forEach((incident, i) => {
    const steps = incident.steps.length;
    const key = `${incident.id} ${steps} ${incident.steps[steps - 1]?.timeMs ?? 0}`;
    const before = list.children[i] as HTMLElement | undefined;
    if (before?.dataset['key'] === key) return;
    const entry = entryOf(incident);
    entry.dataset['key'] = key;
    if (before) before.replaceWith(entry);
    else list.append(entry);
  });
  document.getElementById('incidents-empty')!.hidden = incidents.length > 0;
}

function entryOf(incident: IncidentInfo): HTMLElement {
  const entry = document.createElement('li');
  const name = document.createElement('b');
  name.textContent = incident.name || incident.peer.slice(0, 8);
  const steps = document.createElement('ol');
  for (const { timeMs, type, text } of incident.steps) {
    const step = document.createElement('li');
    step.className = type.toLowerCase();
    const time = document.createElement('time');
    time.dateTime = new Date(timeMs).toISOString();
    time.textContent = new Date(timeMs).toLocaleTimeString();
    step.append(time, ` ${text}`);
    steps.append(step);
  }
  entry.append(name);
  if (incident.steps.every(({ type }) => type === 'Seen' || type === 'Reported'))
    entry.append(' · the server has no evidence');
  if (incident.hasEvidence) {
    const evidence = document.createElement('button');
    evidence.textContent = 'Download the signed evidence';
    evidence.onclick = () =>
      download(incident.id).catch(() => (evidence.textContent = 'The download failed. Try again'));
    entry.append(' · ', evidence);
  }
  entry.append(steps);
  return entry;
}

async function download(id: number): Promise<void> {
  const answer = await fetchAsOperator(`/api/incidents/${id}/evidence`);
  if (!answer.ok) throw new Error(answer.statusText);
  const href = URL.createObjectURL(await answer.blob());
  Object.assign(document.createElement('a'), { href, download: `incident-${id}.accusation` }).click();
  URL.revokeObjectURL(href);
}
