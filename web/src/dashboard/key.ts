const KEY = 'egregore.inspect.key';

/** Asks for what only operators may see; whoever is not at the server's own machine needs a key. */
export function askAsOperator(path: string, posted?: object): Promise<Response> {
  const key = sessionStorage.getItem(KEY);
  return fetch(`.${path}`, {
    headers: { ...(key && { authorization: `Bearer ${key}` }), ...(posted && { 'content-type': 'application/json' }) },
    ...(posted && { method: 'POST', body: JSON.stringify(posted) }),
    cache: 'no-store',
  });
}

/** Remembers a key until the tab is closed, for all pages of this server. */
export function keepKey(key: string): void {
  sessionStorage.setItem(KEY, key);
}
