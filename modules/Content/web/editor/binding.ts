import type { Fields, Form, Value } from '../fields';
import type { Problem } from '../wire';

/** What controls need from the editor. */
export interface Host {
  form: Form;
  draft: { fields: Fields };
  /** Records, stores and validates the draft. Consecutive changes of one group are one undo step. */
  commit(group?: string): void;
  /** Rebuilds all controls, and focuses the field at a path. */
  render(path: string): void;
  /** Called after each validation. */
  onValidated: ((problems: Problem[]) => void)[];
  /** By path: moves a control's cursor to a problem within it. */
  reveal: Map<string, (problem: Problem) => void>;
  /** By path: state that outlives a control, such as the selected tool. */
  views: Map<string, unknown>;
}

/** Connects a control to its field of the draft. */
export interface Binding {
  host: Host;
  form: Form;
  path: string;
  label: string;
  value: Value;
  set(value: Value): void;
}

export function change({ set, host }: Binding, value: Value, group?: string): void {
  set(value);
  host.commit(group);
}

export function viewState<T>({ host, path }: Binding, initial: T): T {
  if (!host.views.has(path)) host.views.set(path, initial);
  return host.views.get(path) as T;
}
