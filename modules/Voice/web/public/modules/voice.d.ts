// The types of `/modules/voice.js`, which the server of a game with a `VoiceModule` serves.

/** A position or a direction in the game's units. */
export interface VoicePoint {
  readonly x: number;
  readonly y: number;
  readonly z?: number;
}

/** What voice chat needs of the world. */
export interface VoiceWorld {
  readonly self: string;
  readonly status: string;
  readonly isSpectator: boolean;
  readonly me: VoicePoint;
  readonly players: readonly (VoicePoint & { readonly id: string })[];
  readonly linkSettings: {
    readonly serverHost: string;
    readonly hidesAddress: boolean;
    readonly iceServers?: { urls: string | string[]; username?: string; credential?: string }[];
  };
  nameOf(id: string): string;
  module(name: string): { send(message: Uint8Array): boolean; onMessage(to: (message: Uint8Array) => void): unknown };
}

export interface VoiceOptions {
  /** Returns the direction of the listener's right ear, for a camera that turns. Default: along the x axis. */
  right?: () => VoicePoint;
}

/** A player that the server lets this player talk to. */
export interface VoicePartner {
  readonly id: string;
  /** Untrusted text: show it with `textContent`. */
  readonly name: string;
  readonly isConnected: boolean;
  /** Whether this player hears it now. */
  readonly isSpeaking: boolean;
  /** Whether this player has muted it. */
  readonly isMuted: boolean;
  /** Whether the game or an operator has muted it. */
  readonly isMutedByServer: boolean;
}

/** Voice chat without a user interface. Create one for each world. It does nothing until `join`. */
export class Voice {
  constructor(world: VoiceWorld, options?: VoiceOptions);
  readonly status: 'off' | 'joining' | 'on';
  /** Why the player cannot join or speak, as a sentence for the player; empty while all is well. */
  readonly problem: string;
  readonly hasMicrophone: boolean;
  /** Whether the microphone is sent. Set it while a key is held, or leave it set. `leave` resets it. */
  isTalking: boolean;
  /** At most 8. */
  readonly partners: readonly VoicePartner[];
  /** The names of the last 200 blocked players, by id. The browser stores them. */
  readonly blocked: ReadonlyMap<string, string>;
  /** Joins, and asks for the microphone unless that is false. Browsers play sound only if a click or a key calls it. */
  join(options?: { microphone?: boolean }): void;
  /** Closes all links, and releases the microphone. */
  leave(): void;
  /** Stops playing a player, who still hears this one. */
  mute(id: string, isMuted?: boolean): void;
  /** Ends all contact with a player, in both directions. */
  block(id: string, isBlocked?: boolean): void;
  /** Calls back after any of the above has changed. Returns a function that unsubscribes. */
  onChange(listener: () => void): () => void;
}

export interface VoiceControlOptions extends VoiceOptions {
  /** The element that gets the control; by default, the body. */
  parent?: HTMLElement;
  /** The `KeyboardEvent.code` of the push-to-talk key. Default `KeyV`. */
  key?: string;
  /** Whether its panel starts open. Default false. */
  isOpen?: boolean;
}

/** Adds a control for keyboard, mouse and touch. `dispose` leaves voice chat and removes the control. */
export function voiceControl(world: VoiceWorld, options?: VoiceControlOptions): { voice: Voice; dispose(): void };
