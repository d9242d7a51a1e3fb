/** What a module's panel learns about the world of its report. */
export interface PanelWorld {
  players: number;
  /** The server's clock. */
  timeMs: number;
}

/** Fills a table's body. It updates only changed cells, which preserves the selection and the focus. */
export function table<T>(
  id: string,
  rows: readonly T[],
  cells: (row: T) => string[],
  mark: (row: T) => string = () => '',
): void {
  const body = document.querySelector<HTMLTableSectionElement>(`#${id} tbody`)!;
  while (body.rows.length > rows.length) body.deleteRow(-1);
  rows.forEach((entry, i) => {
    const row = body.rows[i] ?? body.insertRow();
    cells(entry).forEach((value, c) => set(row.cells[c] ?? row.insertCell(), value));
    row.className = mark(entry);
  });
  const empty = document.getElementById(`${id}-empty`);
  if (empty) empty.hidden = rows.length > 0;
}

/** Fills an element with a list of labelled values. */
export function showValues(element: HTMLElement, values: readonly (readonly [label: string, value: string])[]): void {
  const list = element.firstElementChild ?? element.appendChild(document.createElement('dl'));
  while (list.children.length > values.length) list.lastElementChild!.remove();
  while (list.children.length < values.length)
    list.insertAdjacentHTML('beforeend', '<div><dt class="small"></dt><dd></dd></div>');
  values.forEach((pair, i) => pair.forEach((part, at) => set(list.children[i]!.children[at] as HTMLElement, part)));
}

export function text(id: string, value: string): void {
  set(document.getElementById(id)!, value);
}

export function set(target: HTMLElement, value: string): void {
  if (target.textContent !== value) target.textContent = value;
}
