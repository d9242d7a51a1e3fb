export const $ = <Type extends HTMLElement>(selector: string) => document.querySelector<Type>(selector)!;

export const reducedMotion = matchMedia('(prefers-reduced-motion: reduce)');

/** A portal's sandboxed frame has no storage. */
export const [local, session] = (['localStorage', 'sessionStorage'] as const).map((name) => {
  try {
    return window[name] ?? {};
  } catch {
    return {};
  }
}) as [Record<string, string>, Record<string, string>];

export function element(tag: string, className = '', ...children: (Node | string)[]) {
  const made = Object.assign(document.createElement(tag), { className });
  made.append(...children);
  return made;
}

/** Changes the page only if the text differs, so it is cheap in each frame. Returns whether it has. */
export function write(selector: string, text: string) {
  const isNew = $(selector).textContent !== text;
  if (isNew) $(selector).textContent = text;
  return isNew;
}

let toastTimer = 0;

export function toast(text: string, seconds?: number) {
  write('#toast', text);
  clearTimeout(toastTimer);
  if (seconds) toastTimer = setTimeout(() => write('#toast', ''), seconds * 1000);
}
