import { button, h } from '@web/src/ui/dom';
import { fetchAsOperator, needsKey } from '@web/src/ui/key';
import { labelledValues } from '@web/src/ui/format';
import { showValues } from '@web/src/ui/table';
import markup from './panel.html?raw';

/** `ModerationApi.Queued`. */
interface Queued {
  id: string;
  kind: string;
  texts: string[];
  author: string | null;
  authorName: string;
  authorWeight: number;
  sharedMs: number | null;
  plays: number;
  reports: string[];
}

let panel: HTMLElement;

/** The console's panel of the content module: its counters and, for operators, the moderation queue. */
export function render(element: HTMLElement, report: unknown): void {
  if (!element.firstChild) {
    (panel = element).innerHTML = markup;
    panel.querySelector('form')!.onsubmit = (event) => {
      event.preventDefault();
      void refresh();
    };
  }
  showValues(panel.querySelector('div')!, labelledValues(report));
}

/** Returns null after it has shown why the request failed. */
async function callApi(path: string, payload?: object): Promise<Response | null> {
  const answer = await fetchAsOperator(`/api/content/${path}`, payload).catch(() => null);
  if (answer?.ok) return answer;
  setStatusText(needsKey(answer) ? 'Your API key lacks the role for this.' : 'The request failed. Try again.');
  return null;
}

async function refresh(): Promise<void> {
  const queue = (await (await callApi('queue'))?.json()) as Queued[] | undefined;
  if (!queue) return;
  setStatusText(`Reported: ${queue.filter(({ reports }) => reports.length > 0).length} of ${queue.length}.`);
  panel.querySelector('ol')!.replaceChildren(...queue.map(item));
}

// Players wrote the texts and the reasons, so they never become markup.
function item({ id, kind, texts, author, authorName, authorWeight, sharedMs, plays, reports }: Queued): HTMLElement {
  const [name = id, ...more] = texts;
  const facts = [
    `Id ${id}.`,
    author && `By ${author}${authorName && ` (${authorName})`}.`,
    sharedMs && `Shared ${new Date(sharedMs).toLocaleString()}.`,
  ];
  const cost = sharedMs ? ' If it was sold, its buyers are refunded at its author’s cost.' : '';
  const vote = authorWeight ? 'Revoke the author’s vote' : 'Give the author a vote';
  const actions = [
    action('Take down', 'takedown', { id }, `Remove “${name}” everywhere, for good?${cost}`),
    reports.length > 0 && action('Dismiss reports', 'dismiss', { id }),
    author !== null && action(vote, 'voters', { player: author, weight: authorWeight ? 0 : 1 }),
  ];
  const summary = h('summary', {}, `${name} (${kind}, plays: ${plays})`);
  return h(
    'li',
    {},
    h('details', {}, summary, h('p', {}, [...facts.filter(Boolean), ...more].join(' '))),
    ...reports.map((reason) => h('p', {}, `Reported: ${reason}`)),
    ...actions.flatMap((one) => [one, ' ']),
  );
}

function action(label: string, path: string, payload: object, question?: string): HTMLElement {
  return button(label, async () => {
    if ((!question || confirm(question)) && (await callApi(path, payload))) await refresh();
  });
}

function setStatusText(status: string): void {
  panel.querySelector('[role=status]')!.textContent = status;
}
