// The types of `/modules/dialogs.js`, which the server of a game with NPCs serves.

/** A row of `world.conversations`. A player has only its own. */
export interface Conversation {
  readonly npc: string | null;
  /** Identifies this turn in `chooseOption` and `tellNpc`. */
  readonly turn: number;
  readonly state: 'Choosing' | 'Listening' | 'Waiting' | 'Over' | number;
  /** For each line, its speaker; empty for narration. */
  readonly speakers: readonly string[];
  readonly lines: readonly string[];
  /** For each line, its hashtags, separated by spaces. */
  readonly tags: readonly string[];
  readonly options: readonly string[];
  /** The pauses of `<<wait>>`: one before each line, and one after the last. Empty if the turn has none. */
  readonly waitsMs: readonly number[];
}

/** What the box needs of the world. */
export interface DialogWorld {
  readonly players: Iterable<{ readonly id: string; readonly x: number; readonly y: number; readonly z?: number }>;
  readonly me: { readonly x: number; readonly y: number; readonly z?: number };
  readonly npcs: { get(id: string): { readonly name: string } | undefined };
  readonly conversations: { onChange(listener: (now: Conversation | null | undefined) => void): () => void };
  startDialog(npc: string): Promise<unknown>;
  chooseOption(turn: number, index: number): Promise<unknown>;
  tellNpc(turn: number, text: string): Promise<unknown>;
  endDialog(): Promise<unknown>;
}

export interface DialogBoxOptions {
  /** The element that gets the box; by default, the body. */
  parent?: HTMLElement;
  /** Replaces the box's own English texts. */
  labels?: Partial<Record<'close' | 'send' | 'prompt' | 'waiting' | 'nobody', string>>;
}

export interface DialogBox {
  /** Whether the box shows a conversation. */
  readonly isOpen: boolean;
  /** Talks to an NPC, by default to the nearest. The box shows a refusal, so the promise never rejects. */
  start(npc?: string): Promise<void>;
  /** Removes the box from the page. */
  dispose(): void;
}

/** Adds a box that shows the player's conversations, for keyboard, mouse and touch. */
export function dialogBox(world: DialogWorld, options?: DialogBoxOptions): DialogBox;
