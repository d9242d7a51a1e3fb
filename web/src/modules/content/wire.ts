import { Builder, ByteBuffer, type Offset } from 'flatbuffers';
import { all, readForm, type Form } from './fields';
import {
  Adopt,
  Answer,
  Appeal,
  Appeals,
  Browse,
  Complaint,
  Decide,
  Edit,
  EnterContest,
  ListContests,
  ListKinds,
  Make,
  MyTaste,
  Open,
  Question,
  Request,
  Review,
  Share,
  StartContest,
  Train,
  VoteInContest,
  type ContestInfo,
  type ContestPhase,
  type KindInfo,
  type Listed,
  type Order,
} from './sharing_generated';

/** `KindInfo` in sharing.fbs. */
export interface Kind {
  name: string;
  form: Form;
  canGenerate: boolean;
  canLearn: boolean;
  themes: string[];
  playUrl: string;
}

/** `ContestInfo` in sharing.fbs. */
export interface Contest {
  key: bigint;
  theme: string;
  kind: string;
  phase: ContestPhase;
  secondsLeft: number;
  entryCount: number;
  voteCount: number;
  entries: { key: bigint; asset: Thing; wins: number; losses: number }[];
}

export interface Problem {
  message: string;
  /** Such as `steps.2` or `tiles.X.Y`; empty for the whole asset. */
  path: string;
}

/** What an asset has besides its fields. */
export interface Header {
  kind: string;
  theme: string;
  level: number;
  seed: bigint;
  original: Uint8Array;
}

export interface Wish {
  kind: string;
  isLearned: boolean;
  theme: string;
  level: number;
  count: number;
}

/** One thing as the page shows it. */
export interface Thing {
  /** Hexadecimal. */
  id: string;
  idBytes: Uint8Array;
  creation: Uint8Array;
  tags: string[];
  /** What players read, the name first. */
  texts: string[];
  standing: number;
  /** The weights of the yes votes, the no votes and all eligible voters. */
  yes: number;
  no: number;
  weight: number;
  reasons: string[];
  stars: number;
  reviews: number;
  ownStars: number;
  /** Stars that the player will probably give; 0: unknown. */
  expected: number;
  /** Why players are asked about it, or why they took it out. */
  objection: string;
  /** The player may decide now. */
  isAsked: boolean;
  kind: string;
  /** A player id; empty for drafts and blind contest entries. */
  author: string;
  /** The content of an SVG image; may be empty. */
  preview: string;
  /** The id of the asset that this one remixes; may be empty. */
  original: string;
  originalName: string;
  /** The server does not have it yet, so no room can load it. */
  isPending: boolean;
}

export interface Reply {
  things: Thing[];
  total: number;
  /** Why not; empty if all is well. */
  text: string;
  /** The player's taste, for another machine. */
  profile: Uint8Array;
  /** Tags that the player likes, the most liked first. */
  wishes: string[];
  /** What the player's own generators get for the same wish. */
  generatorInput: Uint8Array;
  kinds: Kind[];
  fields: Uint8Array;
  problems: Problem[];
  budgets: { label: string; used: number; max: number }[];
  contests: Contest[];
  isEstablished: boolean;
  voterCount: number;
}

/** Things that the player will probably like. */
export function make({ kind, theme, level, count, isLearned }: Wish): Uint8Array {
  const seed = crypto.getRandomValues(new BigUint64Array(1))[0]!;
  return ask(Request.Make, (to) =>
    Make.createMake(to, to.createString(kind), to.createString(theme), level, seed, count, isLearned),
  );
}

/** What an own generator gave for an input. */
export function adopt(input: Uint8Array, creation: Uint8Array): Uint8Array {
  return ask(Request.Adopt, (to) =>
    Adopt.createAdopt(to, Adopt.createInputVector(to, input), Adopt.createCreationVector(to, creation)),
  );
}

export function share(creation: Uint8Array): Uint8Array {
  return ask(Request.Share, (to) => Share.createShare(to, Share.createCreationVector(to, creation)));
}

export function open(creation: Uint8Array): Uint8Array {
  return ask(Request.Open, (to) => Open.createOpen(to, to.createByteVector(creation)));
}

export function edit({ kind, theme, level, seed, original }: Header, fields: Uint8Array): Uint8Array {
  return ask(Request.Edit, (to) =>
    Edit.createEdit(
      to,
      to.createString(kind),
      to.createByteVector(fields),
      to.createString(theme),
      level,
      seed,
      to.createByteVector(original),
    ),
  );
}

export function listKinds(): Uint8Array {
  return ask(Request.ListKinds, ListKinds.createListKinds);
}

export function train(kind: string): Uint8Array {
  return ask(Request.Train, (to) => Train.createTrain(to, to.createString(kind)));
}

export function report(id: Uint8Array, reason: string): Uint8Array {
  return ask(Request.Complaint, (to) =>
    Complaint.createComplaint(to, to.createByteVector(id), to.createString(reason)),
  );
}

export function listContests(): Uint8Array {
  return ask(Request.ListContests, ListContests.createListContests);
}

export function startContest(theme: string, kind: string, entrySeconds: number, voteSeconds: number): Uint8Array {
  return ask(Request.StartContest, (to) =>
    StartContest.createStartContest(to, to.createString(theme), to.createString(kind), entrySeconds, voteSeconds),
  );
}

export function enterContest(key: bigint, creation: Uint8Array): Uint8Array {
  return ask(Request.EnterContest, (to) => EnterContest.createEnterContest(to, key, to.createByteVector(creation)));
}

export function voteInContest(key: bigint, winner: bigint, loser: bigint): Uint8Array {
  return ask(Request.VoteInContest, (to) => VoteInContest.createVoteInContest(to, key, winner, loser));
}

export function review(id: Uint8Array, stars: number): Uint8Array {
  return ask(Request.Review, (to) => Review.createReview(to, Review.createCreationVector(to, id), stars, 0n, 0, 0));
}

/** Asks other players to take a thing out of the library; its maker asks to have it back. */
export function appeal(id: Uint8Array, objection: string): Uint8Array {
  return ask(Request.Appeal, (to) =>
    Appeal.createAppeal(to, Appeal.createCreationVector(to, id), to.createString(objection)),
  );
}

/** What the player says to that. */
export function decide(id: Uint8Array, yes: boolean): Uint8Array {
  return ask(Request.Decide, (to) => Decide.createDecide(to, Decide.createCreationVector(to, id), yes));
}

/** Things on which the player may decide, and own ones that were taken out. */
export function appeals(): Uint8Array {
  return ask(Request.Appeals, (to) => Appeals.createAppeals(to));
}

export function browse(text: string, kind: string, order: Order, count: number): Uint8Array {
  return ask(Request.Browse, (to) =>
    Browse.createBrowse(to, to.createString(text), to.createString(kind), order, 0, count),
  );
}

/** What is known of the player's taste; adds what another machine knew, or forgets it. */
export function profile(add: Uint8Array = new Uint8Array(), erase = false): Uint8Array {
  return ask(Request.MyTaste, (to) => MyTaste.createMyTaste(to, MyTaste.createAddVector(to, add), erase));
}

export function readAnswer(bytes: Uint8Array): Reply {
  const answer = Answer.getRootAsAnswer(new ByteBuffer(bytes));
  return {
    things: all(answer.listedLength(), (i) => thing(answer.listed(i)!)),
    kinds: all(answer.kindsLength(), (i) => kind(answer.kinds(i)!)),
    fields: answer.fieldsArray()?.slice() ?? new Uint8Array(),
    problems: all(answer.problemsLength(), (i) => answer.problems(i)!).map((problem) => ({
      message: problem.message() ?? '',
      path: problem.path() ?? '',
    })),
    budgets: all(answer.budgetsLength(), (i) => answer.budgets(i)!).map((budget) => ({
      label: budget.label() ?? '',
      used: budget.used(),
      max: budget.max(),
    })),
    contests: all(answer.contestsLength(), (i) => contest(answer.contests(i)!)),
    isEstablished: answer.isEstablished(),
    voterCount: answer.voterCount(),
    total: answer.total(),
    text: answer.text() ?? '',
    profile: answer.profileArray()?.slice() ?? new Uint8Array(),
    wishes: all(answer.wishesLength(), (i) => answer.wishes(i)),
    generatorInput: answer.generatorInputArray()?.slice() ?? new Uint8Array(),
  };
}

function thing(listed: Listed): Thing {
  const idBytes = listed.idArray()?.slice() ?? new Uint8Array();
  const author = [listed.author()?.high() ?? 0n, listed.author()?.low() ?? 0n];
  return {
    id: hex(idBytes),
    idBytes,
    creation: listed.creationArray()?.slice() ?? new Uint8Array(),
    tags: all(listed.tagsLength(), (i) => listed.tags(i)),
    texts: all(listed.textsLength(), (i) => listed.texts(i)),
    standing: listed.standing(),
    yes: listed.yes(),
    no: listed.no(),
    weight: listed.weight(),
    reasons: all(listed.reasonsLength(), (i) => listed.reasons(i)),
    stars: listed.stars(),
    reviews: listed.reviews(),
    ownStars: listed.ownStars(),
    expected: listed.expected(),
    objection: listed.objection() ?? '',
    isAsked: listed.isAsked(),
    kind: listed.kind() ?? '',
    author: author.some(Boolean) ? author.map((half) => half.toString(16).padStart(16, '0')).join('') : '',
    preview: listed.preview() ?? '',
    original: hex(listed.originalArray()),
    originalName: listed.originalName() ?? '',
    isPending: listed.isPending(),
  };
}

function kind(info: KindInfo): Kind {
  return {
    name: info.name()!,
    form: readForm(info.formArray()!),
    canGenerate: info.canGenerate(),
    canLearn: info.canLearn(),
    themes: all(info.themesLength(), (i) => info.themes(i)),
    playUrl: info.playUrl() ?? '',
  };
}

function contest(info: ContestInfo): Contest {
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
      asset: thing(entry.asset()!),
      wins: entry.wins(),
      losses: entry.losses(),
    })),
  };
}

function hex(bytes: Uint8Array | null): string {
  return Array.from(bytes ?? [], (byte) => byte.toString(16).padStart(2, '0')).join('');
}

function ask(type: Request, write: (to: Builder) => Offset): Uint8Array {
  const to = new Builder(1024);
  to.finish(Question.createQuestion(to, type, write(to)));
  return to.asUint8Array().slice();
}
