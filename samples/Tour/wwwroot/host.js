// Requests to the tour's host, and to the engine's HTTP API. Both need the key from the printed link.
import { fail, sleep } from './ui.js';

const POLL_MS = 400;

if (location.hash.startsWith('#key=')) {
  localStorage.tourKey = location.hash.slice('#key='.length);
  history.replaceState(null, '', location.pathname + location.search);
}
addEventListener('hashchange', () => location.reload());

const page = new AbortController();
addEventListener('pagehide', () => page.abort());

export const hasKey = 'tourKey' in localStorage;

export async function request(method, path, signal = page.signal) {
  const headers = { authorization: `Bearer ${localStorage.tourKey}` };
  const response = await fetch(path, { method, headers, signal }).catch(() => null);
  if (!response) throw new Error('The tour does not answer. Start ./run again, and open its new link.');
  if (!response.ok) throw new Error((await response.json()).detail ?? response.statusText);
  return response;
}

export const get = async (path) => (await request('GET', path)).json();

export const press = (button, value = 0) => request('POST', `tour/buttons/${button}/${value}`);

/** Calls back with a route's answer again and again. A request that fails is skipped. */
export async function poll(path, onAnswer, everyMs = POLL_MS) {
  while (!page.signal.aborted) await Promise.all([get(path).then(onAnswer, console.warn), sleep(everyMs)]);
}

/** Starts a scene's part in the host. Resolves to an object that always holds its latest report. */
export async function runScene(name) {
  const reports = readLines(await request('POST', `tour/scenes/${name}`));
  const state = JSON.parse((await reports.next()).value);
  const follow = async () => {
    for await (const report of reports) Object.assign(state, JSON.parse(report));
  };
  const onEnd = () => fail('This scene has ended: the tour has stopped, or another tab shows it now.');
  follow().then(onEnd, onEnd);
  return state;
}

async function* readLines(response) {
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    const lines = (rest + chunk.value).split('\n');
    rest = lines.pop();
    yield* lines;
  }
}
