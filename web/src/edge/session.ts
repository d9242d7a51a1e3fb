import { RefusalCode } from '../lend/egregore_generated';
import { fromBase64, toBase64Url } from './bytes';
import { cryptoPublicKey, sign } from './crypto';

/** How long the server may take to answer one request. */
const TIMEOUT_MS = 10_000;
const NODES_MAX = 16;

const CODE_OF_STATUS: Readonly<Record<number, number>> = {
  401: RefusalCode.Unauthenticated,
  403: RefusalCode.Forbidden,
  404: RefusalCode.Rejected,
  // The world has just moved to another node.
  421: RefusalCode.Stopping,
  429: RefusalCode.RateLimited,
  503: RefusalCode.Overloaded,
};

/** The server answered, and said no. C# reads the message. */
export class Refused extends Error {
  readonly code: number;
  readonly text: string;

  constructor(code: number, text: string) {
    super(`refused ${code}: ${text}`);
    this.code = code;
    this.text = text;
  }
}

/** Where requests go; empty: to the page's own server. */
let node = '';
/** All nodes that can be asked. */
let nodes: readonly string[] = [''];

/** The whole address of a path, at the node that {@link sessionFind} has found. */
export function sessionAddress(path: string): string {
  return new URL(path, node || location.href).href;
}

/**
 * Finds the node that runs a world, by the path of its WebSocket; all requests go there from now on. Asks all known
 * nodes: the last one may be gone. Rejects as {@link sessionTicket} does.
 */
export async function sessionFind(socket: string): Promise<void> {
  const path = socket.replace('/ws', '/where');
  const ask = async (at: string) => ({ at, ...(await request<{ node?: string; nodes: string[] }>(path, {}, at)) });
  const place = await Promise.any(nodes.map(ask)).catch((error: AggregateError) => {
    throw error.errors[0];
  });
  node = place.node ?? place.at;
  const others = place.nodes.filter((other) => other !== location.origin);
  // One that was down is not among them, and may be the only one that is up the next time.
  nodes = [...new Set(['', ...others, ...nodes])].slice(0, NODES_MAX);
}

/**
 * Logs in: asks for a challenge, signs its bytes, and resolves to a short-lived ticket for `/ws`.
 * Rejects with {@link Refused}, or with `unreachable: …` where the server did not answer.
 */
export async function sessionTicket(): Promise<string> {
  const publicKey = toBase64Url(cryptoPublicKey());
  const { challenge } = await post<{ challenge: string }>('/api/session/challenge', { publicKey });
  const signature = toBase64Url(await sign(fromBase64(challenge)));
  const { ticket } = await post<{ ticket: string }>('/api/session/ticket', { publicKey, challenge, signature });
  return ticket;
}

export interface WorldInfo {
  name: string;
  game: string;
  authority: string;
  /** Decimal text: it does not fit a number. */
  seed: string;
  tickRateHz: number;
}

/** What the server says of its world. Rejects as {@link sessionTicket} does. */
export async function sessionWorld(): Promise<WorldInfo> {
  return request<WorldInfo>('/api/world', {});
}

/** What a page wants of the server's rooms, each a world of its own. */
export interface RoomRequest {
  /** A public room, made where it is missing, or the code of a private one. */
  room?: string;
  /** A new room that only its code opens. */
  private?: boolean;
  /** A room in which others wait, or a new one. */
  match?: boolean;
}

export interface RoomInfo {
  /** Its name; the WebSocket is `/ws/NAME`. */
  room: string;
  players: number;
  playersMax: number;
}

/** Asks for a room. Rejects as {@link sessionTicket} does. */
export async function sessionRoom(wanted: RoomRequest): Promise<RoomInfo> {
  return post<RoomInfo>('/api/rooms', wanted);
}

/** Asks for a match: the previous one if this player still has a seat there, or else another. */
export async function sessionMatch(previous: string | null): Promise<RoomInfo> {
  return post<RoomInfo>('/api/rooms', { match: true, room: previous, publicKey: toBase64Url(cryptoPublicKey()) });
}

/** Where a player is, by id; null: not here. */
export async function sessionFindPlayer(player: string): Promise<{ room: string | null } | null> {
  return request<{ room: string | null }>(`/api/players/${player}`, {}).catch((error: unknown) => {
    if (error instanceof Refused && error.code === RefusalCode.Rejected) return null;
    throw error;
  });
}

/** Why the server gives no WebSocket at `path`, which the browser does not tell; null: it did not answer. */
export async function sessionWhyNoSocket(path: string): Promise<Refused | null> {
  const answer = await request(path, {}).catch((error: unknown) => error);
  if (!(answer instanceof Refused)) return null;
  return answer.code === RefusalCode.Malformed
    ? new Refused(answer.code, 'it answers, but WebSockets do not get through to it')
    : answer;
}

/** Sends JSON, and resolves to the answer. Rejects as {@link sessionTicket} does. */
export function post<T>(path: string, body: unknown): Promise<T> {
  return request<T>(path, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  });
}

async function request<T>(path: string, init: RequestInit, at = node): Promise<T> {
  let response: Response;
  try {
    response = await fetch(at + path, { ...init, signal: AbortSignal.timeout(TIMEOUT_MS), cache: 'no-store' });
  } catch (error) {
    throw new Error(`unreachable: ${error instanceof Error ? error.message : String(error)}`);
  }
  if (!response.ok)
    throw new Refused(CODE_OF_STATUS[response.status] ?? RefusalCode.Malformed, await problemText(response));
  return (await response.json()) as T;
}

/** RFC 9457 problem details where the server sent them, the status line otherwise. */
async function problemText(response: Response): Promise<string> {
  const problem = (await response.json().catch(() => null)) as { title?: string; detail?: string } | null;
  return problem?.detail ?? problem?.title ?? `${response.status} ${response.statusText}`.trim();
}
