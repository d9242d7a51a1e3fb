// Writes the requests of sharing.fbs, and reads its responses into plain objects.
import { toHex } from '@web/src/interop/bytes';
import type { Row } from '@web/src/client/rows';
import type { Table } from '@web/src/wire/table';
import { readForm } from './fields';
import * as fb from './sharing_generated';

export type Reply = ReturnType<typeof readResponse>;
export type AssetInfo = ReturnType<typeof readAsset>;
export type Kind = Reply['kinds'][number];
export type Contest = Reply['contests'][number];
export type Problem = Reply['problems'][number];

/** The fields of each request, in the order of its table. */
interface Requests {
  ListKinds: [];
  Generate: [kind: string, theme: string, level: number, seed: bigint, count: number, isLearned: boolean];
  ImportDraft: [input: Uint8Array, output: Uint8Array];
  Train: [kind: string];
  Open: [asset: Uint8Array];
  Edit: [kind: string, fields: Uint8Array, theme: string, level: number, seed: bigint, original: Uint8Array];
  EditProfile: [add: Uint8Array, erase: boolean];
  Share: [asset: Uint8Array, isUnchecked?: boolean];
  Browse: [text: string, kind: string, order: fb.Order, count: number];
  AssetRating: [id: Uint8Array, stars: number];
  AssetReport: [id: Uint8Array, reason: string];
  Appeal: [id: Uint8Array, objection: string];
  Decide: [id: Uint8Array, yes: boolean];
  ListAppeals: [];
  ListContests: [];
  StartContest: [theme: string, kind: string, entrySeconds: number, voteSeconds: number];
  EnterContest: [contest: bigint, asset: Uint8Array];
  VoteInContest: [contest: bigint, winner: bigint, loser: bigint];
}

// Named one by one, so that the bundle leaves out the tables that only peers exchange.
const TABLES = {
  Appeal: fb.Appeal,
  AssetReport: fb.AssetReport,
  Browse: fb.Browse,
  Decide: fb.Decide,
  Edit: fb.Edit,
  EditProfile: fb.EditProfile,
  EnterContest: fb.EnterContest,
  Generate: fb.Generate,
  ImportDraft: fb.ImportDraft,
  ListAppeals: fb.ListAppeals,
  ListContests: fb.ListContests,
  ListKinds: fb.ListKinds,
  Open: fb.Open,
  AssetRating: fb.AssetRating,
  Share: fb.Share,
  StartContest: fb.StartContest,
  Train: fb.Train,
  VoteInContest: fb.VoteInContest,
};

export type Request = { [Name in keyof Requests]: [Name, ...Requests[Name]] }[keyof Requests];

/** Serializes a request, such as `'Share', bytes`. */
export function writeRequest(...[name, ...fields]: Request): Uint8Array {
  const table = TABLES[name] as Table<unknown> as Table<Row>;
  const request = Object.fromEntries(table.table.map((field, i) => [field.name, fields[i]]));
  return fb.StudioRequestWith(table).write({ requestType: fb.Request[name], request });
}

/** Reads a `StudioResponse`. The schema documents its fields. */
export function readResponse(bytes: Uint8Array) {
  const response = fb.StudioResponse.read(bytes);
  return {
    ...response,
    assets: response.assets.map(readAsset),
    kinds: response.kinds.map((kind) => ({ ...kind, form: readForm(kind.form) })),
    contests: response.contests.map((contest) => ({
      ...contest,
      entries: contest.entries.map((entry) => ({ ...entry, asset: readAsset(entry.asset!) })),
    })),
  };
}

function readAsset({ id, asset, author, original, ...info }: fb.AssetInfo) {
  return {
    ...info,
    id: toHex(id),
    idBytes: id,
    bytes: asset,
    /** A player id; empty for drafts and anonymous contest entries. */
    author: author ?? '',
    original: toHex(original),
  };
}
