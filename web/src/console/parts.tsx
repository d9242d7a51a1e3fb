import { useEffect, useRef, useState, type ReactNode, type RefObject } from 'react';
import { formatBytes, formatDuration, formatPeer } from '../ui/format';
import { MAIN, useRole } from './api';

export const roomTitle = (room: string) => (room === MAIN ? 'Main world' : room);
export const perSecond = (bytes: number) => `${formatBytes(bytes)}/s`;
export const percent = (value: number) => `${value.toFixed(value === 0 || value >= 10 ? 0 : 1)} %`;
export const since = (ms: number) => formatDuration(Math.max(0, Date.now() - ms) / 1_000);
export const timeOf = (ms: number) =>
  new Date(ms).toLocaleString('en-GB', { dateStyle: 'medium', timeStyle: 'medium' });

export const RoomLink = ({ room }: { room: string }) => <a href={`#/rooms/${room}`}>{roomTitle(room)}</a>;

/** `bdi` keeps a name's writing direction from reordering the text around it. */
export const PlayerLink = ({ id, name }: { id: string; name: string }) => (
  <a href={`#/players/${id}`}>
    <bdi>{formatPeer(id, name)}</bdi>
  </a>
);

export const Problem = ({ error }: { error: Error | null | undefined }) =>
  error && (
    <p role="alert" className="problem">
      {error.message}
    </p>
  );

export const Silent = ({ nodes }: { nodes: string[] | undefined }) =>
  !!nodes?.length && <Problem error={new Error(`No answer from ${nodes.join(', ')}. Its rooms are missing here.`)} />;

export function Card({
  title,
  aside,
  children,
  id,
}: {
  title: ReactNode;
  aside?: ReactNode;
  children: ReactNode;
  id?: string;
}) {
  return (
    <article id={id}>
      <div className="bar">
        <h2>{title}</h2>
        {aside}
      </div>
      {children}
    </article>
  );
}

export function Tile({ title, value, note }: { title: string; value: ReactNode; note?: ReactNode }) {
  return (
    <article>
      <h2>{title}</h2>
      <p className="value">{value ?? '–'}</p>
      <p className="small">{note}</p>
    </article>
  );
}

export function Tabs({
  label,
  links,
  current,
}: {
  label: string;
  links: [href: string, text: string][];
  current: string;
}) {
  return (
    <nav className="tabs" aria-label={label}>
      {links.map(([href, text]) => (
        <a key={href} href={href} aria-current={href === current ? 'page' : undefined}>
          {text}
        </a>
      ))}
    </nav>
  );
}

/** A column with a `sort` has a button in its heading, which passes that value to the table's `onSort`. */
export type Column<T> = [heading: string, cell: (row: T) => ReactNode, sort?: string];

export function Table<T>(props: {
  id: string;
  label: string;
  rows: readonly T[] | undefined;
  columns: (Column<T> | false)[];
  keyOf?: (row: T) => string;
  empty?: string;
  sort?: string;
  onSort?: (sort: string) => void;
}) {
  const { id, label, rows, keyOf, empty = 'None.', onSort } = props;
  const columns = props.columns.filter((column) => column !== false);
  if (!rows?.length)
    return (
      <p id={id} className="small" aria-busy={!rows}>
        {rows && empty}
      </p>
    );
  return (
    <div className="overflow-auto" tabIndex={0} role="region" aria-label={label}>
      <table id={id}>
        <thead>
          <tr>
            {columns.map(([heading, , sort]) => (
              <th key={heading} scope="col" aria-sort={sort && sort === props.sort ? 'descending' : undefined}>
                {sort ? (
                  <button className="link" onClick={() => onSort?.(sort)}>
                    {heading}
                  </button>
                ) : (
                  heading
                )}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row, i) => (
            <tr key={keyOf?.(row) ?? i}>
              {columns.map(([heading, cell]) => (
                <td key={heading}>{cell(row)}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

/** Runs one action at a time, and keeps its outcome for display. */
export function useAction() {
  const [state, setState] = useState<{ isBusy?: boolean; error?: Error; done?: string }>({});
  async function run(action: () => Promise<string | void>): Promise<boolean> {
    if (state.isBusy) return false;
    setState({ isBusy: true });
    try {
      setState({ done: (await action()) ?? '' });
      return true;
    } catch (error) {
      setState({ error: error as Error });
      return false;
    }
  }
  return { ...state, run };
}

/** A button that acts at once. It is disabled for a key without the role. */
export function Button({
  label,
  role = 'moderator',
  action,
}: {
  label: string;
  role?: string;
  action: () => Promise<void>;
}) {
  const { run, isBusy, error } = useAction();
  return (
    <>
      <button {...useNeeds(role)} aria-busy={isBusy} onClick={() => void run(action)}>
        {label}
      </button>
      <Problem error={error} />
    </>
  );
}

/** A button that asks for confirmation in a dialog, whose fields are its children. */
export function DialogButton(props: {
  label: string;
  title: ReactNode;
  role?: string;
  action: (form: Record<string, string>) => Promise<string | void>;
  children: ReactNode;
}) {
  const [isOpen, setOpen] = useState(false);
  const dialog = useRef<HTMLDialogElement>(null);
  const { run, isBusy, error, done } = useAction();
  useEffect(() => void (isOpen && dialog.current!.showModal()), [isOpen]);
  return (
    <>
      <button {...useNeeds(props.role ?? 'moderator')} onClick={() => setOpen(true)}>
        {props.label}
      </button>
      <span role="status" className="small">
        {done}
      </span>
      {isOpen && (
        <dialog ref={dialog} aria-label={props.label} onClose={() => setOpen(false)}>
          <form
            onSubmit={async (event) => {
              event.preventDefault();
              const form = fieldsOf(event.currentTarget);
              if (await run(() => props.action(form))) dialog.current?.close();
            }}
          >
            <h2>{props.title}</h2>
            {props.children}
            <Problem error={error} />
            <div className="bar">
              <button className="primary" aria-busy={isBusy}>
                {props.label}
              </button>
              <button type="button" onClick={() => dialog.current!.close()}>
                Cancel
              </button>
            </div>
          </form>
        </dialog>
      )}
    </>
  );
}

export const ReasonField = ({ label = 'Reason, which the player reads' }) => (
  <label>
    {label}
    <input name="reason" required maxLength={200} autoComplete="off" />
  </label>
);

export const fieldsOf = (form: HTMLFormElement) => Object.fromEntries(new FormData(form)) as Record<string, string>;

export function useNeeds(role: string): { disabled?: boolean; title?: string } {
  return useRole(role) ? {} : { disabled: true, title: `This needs an API key with the role ${role}.` };
}

/** The width of an element, in pixels; 0 until it is known. */
export function useWidth(): [RefObject<HTMLDivElement | null>, number] {
  const element = useRef<HTMLDivElement>(null);
  const [width, setWidth] = useState(0);
  useEffect(() => {
    const observer = new ResizeObserver(([entry]) => setWidth(Math.floor(entry!.contentRect.width)));
    observer.observe(element.current!);
    return () => observer.disconnect();
  }, []);
  return [element, width];
}
