import type {
  Account,
  EgregoreError,
  Events,
  JoinOptions,
  Leaderboard,
  ListedRoom,
  LoadOptions,
  Members,
  StatusChange,
  Table,
  Tables,
  World,
} from 'egregore';
import type { ReactNode } from 'react';

/** What `fallback` gets while there is no world. */
export interface Waiting {
  /** A sentence for the player: why the page waits, or what has failed. It is empty at first. */
  readonly text: string;
  /** Why joining has failed or the world has ended; undefined while the page is still joining. */
  readonly error: EgregoreError | undefined;
  /** Joins again, or reloads the page if only that can help. */
  readonly retry: () => void;
}

export interface WorldProviderProps extends Omit<JoinOptions, 'onStatus' | 'signal'> {
  /** Rendered while the page is in the world, also while it reconnects. */
  children?: ReactNode;
  /** Rendered before that, and after the world has ended. By default, a paragraph with the text. */
  fallback?: (waiting: Waiting) => ReactNode;
}

/**
 * Joins a world while it is mounted; its other props are the options of `join`. When their content changes, it leaves
 * and joins again. A page is in one world at a time, so render only one provider.
 */
export function WorldProvider(props: WorldProviderProps): ReactNode;

/** The provider's world, for calling reducers. Like the other hooks that read a world, it throws outside a provider. */
export function useWorld(): World;

/** The state of the connection. Show its `text`, which is empty while all is well. */
export function useStatus(): StatusChange;

type RowOf<T> = T extends Table<infer Row, infer _> ? Row : never;
type KeyOf<T> = T extends Table<infer _, infer Key> ? Key : never;

/** The rows of a table that this player may see, in no particular order. The array changes only with the table. */
export function useRows<Name extends keyof Tables>(table: Name): readonly RowOf<Tables[Name]>[];

/** One row by its key, or undefined. Changes of other rows do not render the component. */
export function useRow<Name extends keyof Tables>(
  table: Name,
  key: KeyOf<Tables[Name]>,
): RowOf<Tables[Name]> | undefined;

/**
 * A value that is computed from the world, such as the result of a query. `read` runs with each render and after each
 * frame in which rows have changed. Results are compared as JSON, so return plain data.
 */
export function useWorldValue<Value>(read: (world: World) => Value): Value;

type Sources = Events & Pick<Members, 'onSay' | 'onNotice' | 'onJoin' | 'onLeave' | 'onBroadcast' | 'onFrame'>;

/** Listens to one of the game's events, or to an `on…` method of the world, while the component is mounted. */
export function useEvent<Name extends keyof Sources>(name: Name, listener: Parameters<Sources[Name]>[0]): void;

/** `world.timeMs`, for countdowns. The component renders every `everyMs` milliseconds; 1,000 by default. */
export function useTime(everyMs?: number): number;

/** A live leaderboard, with the arguments of `world.leaderboard`; undefined until the server has answered. */
export function useLeaderboard(
  ...args: Parameters<Members['leaderboard']>
): Pick<Leaderboard, 'top' | 'around' | 'own' | 'count'> | undefined;

/**
 * The live list of public rooms; it needs no provider. `rooms` is undefined until it has arrived. `error` is set while
 * the list cannot be updated, and the hook keeps trying.
 */
export function useRooms(options?: LoadOptions): { rooms?: readonly ListedRoom[]; error?: EgregoreError };

/** The player's account, in a game with `AccountsModule`; it needs no provider. It is undefined until it has loaded. */
export function useAccount(options?: LoadOptions): { account?: Account; error?: EgregoreError };
