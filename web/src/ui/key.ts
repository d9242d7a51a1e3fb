import { send, type SendOptions } from '../interop/http';

/** Some reports read a whole table or ledger. */
const TIMEOUT_MS = 60_000;

const KEY = 'egregore.console.key';

/** Takes the key out of the link that the server printed (`#key=…`). Browsers send no fragment to any server. */
export function readKeyFromUrl(): boolean {
  const [route, key] = location.hash.split('#key=');
  if (!key) return false;
  storeKey(key);
  history.replaceState(null, '', location.pathname + location.search + route);
  return true;
}

export const hasKey = (): boolean => sessionStorage.getItem(KEY) !== null;

export const forgetKey = (): void => sessionStorage.removeItem(KEY);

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

/** Sends a request with the operator's API key. With a payload, the method defaults to POST. */
export async function fetchAsOperator(
  path: string,
  payload?: object,
  { method = payload ? 'POST' : 'GET', headers }: { method?: string; headers?: Record<string, string> } = {},
): Promise<Response> {
  const key = sessionStorage.getItem(KEY);
  const request: SendOptions = {
    method,
    headers: {
      ...headers,
      ...(key && { authorization: `Bearer ${key}` }),
      ...(payload && { 'content-type': 'application/json' }),
    },
    ...(payload && { body: JSON.stringify(payload) }),
    cache: 'no-store',
    timeoutMs: TIMEOUT_MS,
  };
  const answer = await send(`.${path}`, request);
  // A node redirects to the main world's node, and browsers drop the key on a redirect.
  return answer.redirected && answer.status === 401 ? send(answer.url, request) : answer;
}

/** Remembers a key until the tab is closed, for all pages of this server. */
export function storeKey(key: string): void {
  sessionStorage.setItem(KEY, key);
}
