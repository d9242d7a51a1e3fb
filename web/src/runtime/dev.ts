/** The script of `egregore dev`, which shows failures on the page. */
export const dev = (globalThis as { egregoreDev?: { fail(text: string): void; watch<T>(method: T): T } }).egregoreDev;
