import {
  createContext,
  createElement,
  useCallback,
  useContext,
  useEffect,
  useRef,
  useState,
  useSyncExternalStore,
} from 'react';
import { account, join, watchRooms } from './index.js';

const WorldContext = createContext(null);
const StatusContext = createContext(null);

const snapshots = new WeakMap();

const CONNECTING = { status: 'connecting', text: '' };

export function WorldProvider({ children, fallback = defaultFallback, ...options }) {
  const [attempt, setAttempt] = useState(0);
  const key = keyOf([options, attempt]);
  const latest = useLatest(options);
  const [state, setState] = useState({});
  useEffect(() => {
    const abandoned = new AbortController();
    const { signal } = abandoned;
    let own = { key };
    const update = (more) => signal.aborted || setState((own = { ...own, ...more }));
    join({ ...latest.current, signal, onStatus: (change) => update({ change }) }).then(
      (world) => (signal.aborted ? world.leave() : update({ world })),
      (error) => update({ error }),
    );
    return () => {
      abandoned.abort();
      own.world?.leave();
      setState({});
    };
  }, [key, latest]);

  const { world, change = CONNECTING, error = errorOf(change) } = state.key === key ? state : {};
  if (!world || error) {
    // Only a new page can load another version of the game, or repair the runtime.
    const needsReload = error?.code === 'version-mismatch' || error?.code === 'load-failed';
    const retry = () => (needsReload ? location.reload() : setAttempt(attempt + 1));
    return fallback({ text: error?.message ?? change.text, error, retry });
  }
  return createElement(
    WorldContext.Provider,
    { value: world },
    createElement(StatusContext.Provider, { value: change }, children),
  );
}

export function useWorld() {
  return useProvided(WorldContext);
}

export function useStatus() {
  return useProvided(StatusContext);
}

export function useRows(name) {
  const table = useTable(name);
  return useSnapshot(() => snapshotOf(table));
}

export function useRow(name, key) {
  const table = useTable(name);
  return useSnapshot(() => table.get(key));
}

export function useWorldValue(read) {
  const world = useWorld();
  const last = useRef();
  return useSnapshot(() => {
    const value = read(world);
    const key = keyOf([value]);
    if (key !== last.current?.key) last.current = { key, value };
    return last.current.value;
  });
}

export function useEvent(name, listener) {
  const world = useWorld();
  const latest = useLatest(listener);
  useEffect(() => {
    const listen = world.events[name] ?? member(world, name, 'event').bind(world);
    return listen((event) => latest.current(event));
  }, [world, name, latest]);
}

export function useTime(everyMs = 1_000) {
  const world = useWorld();
  const [timeMs, setTimeMs] = useState(world.timeMs);
  useEffect(() => {
    const timer = setInterval(() => setTimeMs(world.timeMs), everyMs);
    return () => clearInterval(timer);
  }, [world, everyMs]);
  return timeMs;
}

export function useLeaderboard(name, options) {
  const world = useWorld();
  const key = keyOf([name, options]);
  const [state, setState] = useState();
  useEffect(() => {
    const board = world.leaderboard(name, options);
    board.onChange(() => {
      const { top, around, own, count } = board;
      setState({ key, board: { top, around, own, count } });
    });
    return () => board.close();
  }, [world, key]);
  return state?.key === key ? state.board : undefined;
}

export function useRooms(options) {
  const [state, setState] = useState({});
  useEffect(() => {
    const onError = (error) => setState(({ rooms }) => ({ rooms, error }));
    return watchRooms((rooms) => setState({ rooms }), { ...options, onError });
  }, [keyOf(options)]);
  return state;
}

export function useAccount(options) {
  const [state, setState] = useState({});
  useEffect(() => {
    let isWanted = true;
    let stop;
    account(options).then(
      (own) => {
        if (!isWanted) return;
        setState({ account: own });
        stop = own.onChange(() => setState({ account: own }));
      },
      (error) => isWanted && setState({ error }),
    );
    return () => {
      isWanted = false;
      stop?.();
    };
  }, [keyOf(options)]);
  return state;
}

function defaultFallback({ text, error }) {
  return createElement('p', { role: error ? 'alert' : 'status' }, text);
}

/** Why a world has ended, in the shape in which `join` rejects. */
function errorOf({ status, text, code }) {
  return status === 'refused' ? Object.assign(new Error(text), { name: 'EgregoreError', code }) : undefined;
}

function useProvided(context) {
  const value = useContext(context);
  if (!value) throw new Error('This hook needs a world: render its component inside <WorldProvider>.');
  return value;
}

/** Reads a value after each frame in which rows have changed, and renders again if the value has changed. */
function useSnapshot(read) {
  const world = useWorld();
  const subscribe = useCallback((notify) => world.onChange(notify), [world]);
  return useSyncExternalStore(subscribe, read);
}

/** A table's rows as an array, which is replaced only after the table has changed. */
function snapshotOf(table) {
  let snapshot = snapshots.get(table);
  if (!snapshot) {
    snapshots.set(table, (snapshot = {}));
    // The listener lives as long as the table.
    table.onChange(() => (snapshot.rows = undefined));
  }
  return (snapshot.rows ??= [...table]);
}

function useTable(name) {
  return member(useWorld().tables, name, 'table');
}

function member(members, name, kind) {
  if (members[name]) return members[name];
  throw new TypeError(`The game has no ${kind} ${name}. Write its name in camel case, as a member of the world.`);
}

function useLatest(value) {
  const ref = useRef(value);
  useEffect(() => void (ref.current = value));
  return ref;
}

/** Compares by content what React would compare by identity. */
function keyOf(value) {
  return JSON.stringify(value, (_, part) => {
    if (part instanceof Map || part instanceof Set) return [...part];
    return typeof part === 'bigint' ? `${part}n` : part;
  });
}
