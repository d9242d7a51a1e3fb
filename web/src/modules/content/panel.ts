import { askAsOperator, keepKey, needsKey } from '../../dashboard/key';
import { labelledValues } from '../../dashboard/model';
import { showValues } from '../../dashboard/table';
import markup from './panel.html?raw';

/** `ModerationApi.Queued`. */
interface Queued {
  id: string;
  kind: string;
  texts: string[];
  author: string | null;
  authorWeight: number;
  sharedMs: number | null;
  plays: number;
  reports: string[];
}

let panel: HTMLElement;

/** The dashboard's panel of the content module: its counters and, for operators, the moderation queue. */
export function render(element: HTMLElement, report: unknown): void {
  if (!element.firstChild) {
    (panel = element).innerHTML = markup;
    panel.querySelector('form')!.onsubmit = (event) => {
      event.preventDefault();
      const { value } = panel.querySelector('input')!;
      if (value) keepKey(value);
      void refresh();
    };
  }
  showValues(panel.querySelector('div')!, labelledValues(report));
}

/** Returns null after it has shown why the request failed. */
async function ask(path: string, posted?: object): Promise<Response | null> {
  const answer = await askAsOperator(`/api/content/${path}`, posted).catch(() => null);
  panel.querySelector('input')!.hidden = !needsKey(answer);
  if (answer?.ok) return answer;
  say(needsKey(answer) ? 'Enter the key from the server’s /inspect link.' : 'That has failed. Try again.');
  return null;
}

async function refresh(): Promise<void> {
  const queue = (await (await ask('queue'))?.json()) as Queued[] | undefined;
  if (!queue) return;
  say(`Reported: ${queue.filter(({ reports }) => reports.length > 0).length} of ${queue.length}.`);
  panel.querySelector('ol')!.replaceChildren(...queue.map(item));
}

// Players wrote the texts and the reasons, so they never become markup.
function item({ id, kind, texts, author, authorWeight, sharedMs, plays, reports }: Queued): HTMLElement {
  const [name = id, ...more] = texts;
  const facts = [`Id ${id}.`, author && `By ${author}.`, sharedMs && `Shared ${new Date(sharedMs).toLocaleString()}.`];
  const cost = sharedMs ? ' If it was sold, its buyers are refunded at its author’s cost.' : '';
  const [row, details] = [text('li', ''), text('details', '')];
  details.append(
    text('summary', `${name} (${kind}, plays: ${plays})`),
    text('p', [...facts.filter(Boolean), ...more].join(' ')),
  );
  row.append(details, ...reports.map((reason) => text('p', `Reported: ${reason}`)));
  row.append(action('Take down', 'takedown', { id }, `Remove “${name}” everywhere, for good?${cost}`));
  if (reports.length > 0) row.append(' ', action('Dismiss reports', 'dismiss', { id }));
  const label = authorWeight ? 'Revoke the author’s vote' : 'Give the author a vote';
  if (author) row.append(' ', action(label, 'voters', { player: author, weight: authorWeight ? 0 : 1 }));
  return row;
}

function action(label: string, path: string, posted: object, question?: string): HTMLElement {
  const button = text('button', label);
  button.onclick = async () => {
    if ((!question || confirm(question)) && (await ask(path, posted))) await refresh();
  };
  return button;
}

function text(tag: string, textContent: string): HTMLElement {
  return Object.assign(document.createElement(tag), { textContent });
}

function say(status: string): void {
  panel.querySelector('[role=status]')!.textContent = status;
}
