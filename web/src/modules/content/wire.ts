import { Builder, ByteBuffer, type Offset } from 'flatbuffers';
import {
  Adopt,
  Answer,
  Appeal,
  Appeals,
  Browse,
  Decide,
  Make,
  MyTaste,
  Question,
  Rename,
  Request,
  Review,
  Share,
  type Listed,
  type Order,
} from './sharing_generated';

/** What can be made: `ThingType` of content.fbs. */
export const KINDS = ['Character', 'Item', 'Quest', 'Map', 'Dialog'] as const;

export interface Wish {
  kind: number;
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
}

/** Things that the player will probably like. */
export function make({ kind, theme, level, count }: Wish): Uint8Array {
  return ask(Request.Make, (to) =>
    Make.createMake(to, kind, to.createString(theme), level, crypto.getRandomValues(new BigUint64Array(1))[0]!, count),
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

export function rename(creation: Uint8Array, name: string, story = ''): Uint8Array {
  return ask(Request.Rename, (to) =>
    Rename.createRename(to, Rename.createCreationVector(to, creation), to.createString(name), to.createString(story)),
  );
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

export function browse(text: string, kind: number, order: Order, count: number): Uint8Array {
  return ask(Request.Browse, (to) => Browse.createBrowse(to, to.createString(text), kind, order, 0, count));
}

/** What is known of the player's taste; adds what another machine knew, or forgets it. */
export function profile(add: Uint8Array = new Uint8Array(), erase = false): Uint8Array {
  return ask(Request.MyTaste, (to) => MyTaste.createMyTaste(to, MyTaste.createAddVector(to, add), erase));
}

export function readAnswer(bytes: Uint8Array): Reply {
  const answer = Answer.getRootAsAnswer(new ByteBuffer(bytes));
  return {
    things: all(answer.listedLength(), (i) => thing(answer.listed(i)!)),
    total: answer.total(),
    text: answer.text() ?? '',
    profile: answer.profileArray()?.slice() ?? new Uint8Array(),
    wishes: all(answer.wishesLength(), (i) => answer.wishes(i)),
    generatorInput: answer.generatorInputArray()?.slice() ?? new Uint8Array(),
  };
}

function thing(listed: Listed): Thing {
  const idBytes = listed.idArray()!.slice();
  return {
    id: Array.from(idBytes, (byte) => byte.toString(16).padStart(2, '0')).join(''),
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
  };
}

function all<T>(length: number, at: (index: number) => T): T[] {
  return Array.from({ length }, (_, i) => at(i));
}

function ask(type: Request, write: (to: Builder) => Offset): Uint8Array {
  const to = new Builder(1024);
  to.finish(Question.createQuestion(to, type, write(to)));
  return to.asUint8Array().slice();
}
