// Writes the requests of sharing.fbs, and reads its responses into plain objects.
import { Builder, ByteBuffer, type Offset } from 'flatbuffers';
import { all, readForm } from './fields';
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
  Share: [asset: Uint8Array];
  Browse: [text: string, kind: string, order: fb.Order, count: number];
  AssetRating: [id: Uint8Array, stars: number, time: 0n, publicKey: 0, signature: 0];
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
  const to = new Builder(1024);
  const values = (fields as unknown[]).map((field) =>
    typeof field === 'string'
      ? to.createString(field)
      : field instanceof Uint8Array
        ? to.createByteVector(field)
        : field,
  );
  const table = TABLES[name] as unknown as Record<string, (to: Builder, ...values: unknown[]) => Offset>;
  to.finish(fb.StudioRequest.createStudioRequest(to, fb.Request[name], table[`create${name}`]!(to, ...values)));
  return to.asUint8Array().slice();
}

/** Reads a `StudioResponse`. The schema documents its fields. */
export function readResponse(bytes: Uint8Array) {
  const read = fb.StudioResponse.getRootAsStudioResponse(new ByteBuffer(bytes));
  return {
    assets: all(read.assetsLength(), (i) => readAsset(read.assets(i)!)),
    kinds: all(read.kindsLength(), (i) => readKind(read.kinds(i)!)),
    fields: copy(read.fieldsArray()),
    problems: all(read.problemsLength(), (i) => read.problems(i)!).map((problem) => ({
      message: problem.message() ?? '',
      path: problem.path() ?? '',
    })),
    budgets: all(read.budgetsLength(), (i) => read.budgets(i)!).map((budget) => ({
      label: budget.label() ?? '',
      used: budget.used(),
      max: budget.max(),
    })),
    contests: all(read.contestsLength(), (i) => readContest(read.contests(i)!)),
    isEstablished: read.isEstablished(),
    voterCount: read.voterCount(),
    total: read.total(),
    text: read.text() ?? '',
    profile: copy(read.profileArray()),
    likedTags: all(read.likedTagsLength(), (i): string => read.likedTags(i)),
    generatorInput: copy(read.generatorInputArray()),
  };
}

function readAsset(info: fb.AssetInfo) {
  const author = [info.author()?.high() ?? 0n, info.author()?.low() ?? 0n];
  return {
    id: hex(info.idArray()),
    idBytes: copy(info.idArray()),
    bytes: copy(info.assetArray()),
    tags: all(info.tagsLength(), (i): string => info.tags(i)),
    texts: all(info.textsLength(), (i): string => info.texts(i)),
    status: info.status(),
    yes: info.yes(),
    no: info.no(),
    weight: info.weight(),
    reasons: all(info.reasonsLength(), (i): string => info.reasons(i)),
    stars: info.stars(),
    ratingCount: info.ratingCount(),
    ownStars: info.ownStars(),
    expected: info.expected(),
    objection: info.objection() ?? '',
    mayVote: info.mayVote(),
    kind: info.kind() ?? '',
    /** A player id; empty for drafts and anonymous contest entries. */
    author: author.some(Boolean) ? author.map((half) => half.toString(16).padStart(16, '0')).join('') : '',
    preview: info.preview() ?? '',
    original: hex(info.originalArray()),
    originalName: info.originalName() ?? '',
    isPending: info.isPending(),
  };
}

function readKind(info: fb.KindInfo) {
  return {
    name: info.name()!,
    form: readForm(info.formArray()!),
    canGenerate: info.canGenerate(),
    canLearn: info.canLearn(),
    themes: all(info.themesLength(), (i): string => info.themes(i)),
    playUrl: info.playUrl() ?? '',
  };
}

function readContest(info: fb.ContestInfo) {
  return {
    key: info.key(),
    theme: info.theme() ?? '',
    kind: info.kind() ?? '',
    phase: info.phase(),
    secondsLeft: info.secondsLeft(),
    entryCount: info.entryCount(),
    voteCount: info.voteCount(),
    entries: all(info.entriesLength(), (i) => info.entries(i)!).map((entry) => ({
      key: entry.key(),
      asset: readAsset(entry.asset()!),
      wins: entry.wins(),
      losses: entry.losses(),
    })),
  };
}

function copy(bytes: Uint8Array | null): Uint8Array<ArrayBuffer> {
  return bytes?.slice() ?? new Uint8Array();
}

function hex(bytes: Uint8Array | null): string {
  return Array.from(bytes ?? [], (byte) => byte.toString(16).padStart(2, '0')).join('');
}
