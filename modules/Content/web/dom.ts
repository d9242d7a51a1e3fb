import { button, h } from '@web/src/ui/dom';

export { button, h };

const FILE_BYTES_MAX = 1 << 20;

export function element<T extends HTMLElement = HTMLElement>(id: string): T {
  return document.getElementById(id) as T;
}

/** A button for a minor action. */
export function link(text: string, press: () => unknown): HTMLButtonElement {
  return button(text, press, { className: 'link' });
}

export function row(...children: (Node | string | false)[]): HTMLElement {
  return h('div', { className: 'actions' }, ...children);
}

/** A button that reads a file of up to 1 MiB. If that or `onFile` fails, `status` shows why. */
export function fileButton(
  text: string,
  accept: string,
  status: HTMLElement,
  onFile: (bytes: Uint8Array<ArrayBuffer>, name: string) => unknown,
): HTMLElement {
  return filesButton(text, { accept }, status, async ([file]) => {
    if (file.size > FILE_BYTES_MAX) throw new Error('The file is too large: the limit is 1 MiB.');
    await onFile(new Uint8Array(await file.arrayBuffer()), file.name);
  });
}

/** A button that lets the player choose files. If `onFiles` fails, `status` shows why. */
export function filesButton(
  text: string,
  options: { accept: string; multiple?: boolean },
  status: HTMLElement,
  onFiles: (files: [File, ...File[]]) => unknown,
): HTMLElement {
  const input = h('input', { type: 'file', hidden: true, ...options });
  input.onchange = async () => {
    const [first, ...others] = input.files ?? [];
    input.value = '';
    if (!first) return;
    status.textContent = '';
    try {
      await onFiles([first, ...others]);
    } catch (error) {
      status.textContent = (error as Error).message;
    }
  };
  return h(
    'span',
    {},
    button(text, () => input.click()),
    input,
  );
}

export function download(name: string, content: BlobPart): void {
  const href = URL.createObjectURL(new Blob([content]));
  h('a', { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 10_000);
}

/** Like `replaceChildren`, but children that stay keep their focus. */
export function reconcile(parent: Element, children: Element[]): void {
  const focused = document.activeElement as HTMLElement | null;
  for (const old of [...parent.children]) if (!children.includes(old)) old.remove();
  children.forEach((child, i) => {
    if (parent.children[i] !== child) parent.insertBefore(child, parent.children[i] ?? null);
  });
  if (focused !== document.activeElement) focused?.focus({ preventScroll: true });
}

/** Sets the status line of a card or a section. */
export function setStatus(within: HTMLElement, text: string): void {
  within.querySelector('.state')!.textContent = text;
}

export function showNotice(text: string): void {
  element('notice').hidden = false;
  element('notice').textContent = text;
}

export function isTyping(within: HTMLElement): boolean {
  return document.activeElement instanceof HTMLInputElement && within.contains(document.activeElement);
}

/** A tag without its prefix. */
export function plain(tag: string): string {
  return tag.slice(tag.indexOf(':') + 1);
}

/** Turns `fireRate` or `fire-rate` into `Fire rate`. */
export function labelOf(name: string): string {
  return name
    .replace(/([a-z])([A-Z])/g, '$1 $2')
    .replaceAll('-', ' ')
    .toLowerCase()
    .replace(/^./, (first) => first.toUpperCase());
}

export function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
