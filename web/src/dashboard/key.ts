import { send, type SendOptions } from '../edge/http';

/** Some reports read a whole table or ledger. */
const TIMEOUT_MS = 60_000;

const KEY = 'egregore.inspect.key';

/** Takes the key out of the link that the server printed (`#key=…`). Browsers send no fragment to any server. */
export function takeKeyFromLink(): boolean {
  const key = /^#key=(.+)$/.exec(location.hash)?.[1];
  if (!key) return false;
  keepKey(key);
  history.replaceState(null, '', location.pathname + location.search);
  return true;
}

export const hasKey = (): boolean => sessionStorage.getItem(KEY) !== null;

/** Whether the request failed because the API key is missing or was not accepted. */
export function needsKey(answer: Response | null): boolean {
  return answer?.status === 401 || answer?.status === 403;
}

/** Authenticates a link to a page that cannot send the key itself, with a session cookie limited to that path. */
export function sendKeyWith(link: HTMLAnchorElement): void {
  const key = encodeURIComponent(sessionStorage.getItem(KEY) ?? '');
  const secure = location.protocol === 'https:' ? '; secure' : '';
  document.cookie = `egregore-key=${key}; path=${link.pathname}; samesite=strict${secure}`;
}

/** Sends a request with the operator's API key. */
export async function askAsOperator(path: string, posted?: object): Promise<Response> {
  const key = sessionStorage.getItem(KEY);
  const request: SendOptions = {
    headers: { ...(key && { authorization: `Bearer ${key}` }), ...(posted && { 'content-type': 'application/json' }) },
    ...(posted && { method: 'POST', body: JSON.stringify(posted) }),
    cache: 'no-store',
    timeoutMs: TIMEOUT_MS,
  };
  const answer = await send(`.${path}`, request);
  // A node redirects to the main world's node, and browsers drop the key on a redirect.
  return answer.redirected && answer.status === 401 ? send(answer.url, request) : answer;
}

/** Remembers a key until the tab is closed, for all pages of this server. */
export function keepKey(key: string): void {
  sessionStorage.setItem(KEY, key);
}
