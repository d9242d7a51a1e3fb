import type { GameDescription } from '@web/src/client/description';
import type { World } from '@web/src/client/main';
import { concat } from '@web/src/interop/bytes';
import { importScript, send } from '@web/src/interop/http';
import type { Meeting } from '../../Hosts/web/types';

type Script = typeof import('../../Hosts/web/anonymous');

/** A code without signals is a player's id. */
export const ID_BYTES = 16;

/** Exchanges the codes of two players through a meeting, so that they pass on only one short invitation. */
export class Invitations {
  readonly #script: Script;
  readonly #game: GameDescription;
  #meeting: Meeting | null = null;
  #friend = '';
  /** How much of this player's code the friend has; null until the friend's first code has been used. */
  #sentBytes: number | null = null;

  private constructor(script: Script, game: GameDescription) {
    this.#script = script;
    this.#game = game;
  }

  /** Null in a game without the package Egregore.Hosts. It loads all that a page needs when the server is gone. */
  static async load(): Promise<Invitations | null> {
    const game = (await (await send('_egregore/game.json')).json()) as GameDescription;
    if (!game.hosts) return null;
    const script = await importScript<Script>(new URL('modules/hosts/anonymous.js', location.href).href);
    if (game.hosts.relays.length > 0) await script.loadMqtt();
    return new Invitations(script, game);
  }

  /** What the player waits for; empty if no invitation is open. */
  get status(): string {
    if (!this.#meeting) return '';
    return this.#friend ? 'Linking with your friend…' : `Waiting for your friend. ${this.#meeting.explain()}`;
  }

  /** Returns a new invitation for one friend. */
  invite(world: World): string {
    const secret = this.#script.newSecret();
    void this.#open(world, secret, true);
    return secret;
  }

  /** False if the text is no invitation. */
  accept(world: World, text: string): boolean {
    const secret = this.#script.parseSecret(text);
    if (secret) void this.#open(world, secret, false);
    return secret !== null;
  }

  /** Sends what is new in this player's code. The code shrinks when the link has opened or failed. */
  forward(code: Uint8Array): void {
    const sent = this.#sentBytes;
    if (sent === null || code.length === sent) return;
    this.#sentBytes = code.length;
    if (code.length < sent) this.#close();
    else this.#meeting?.send(this.#friend, concat([code.subarray(0, ID_BYTES), code.subarray(sent)]), false);
  }

  async #open(world: World, secret: string, isInviting: boolean): Promise<void> {
    const meeting = await this.#script.meetAnonymously(secret, this.#game, {
      linked: (peer) => {
        this.#friend ||= peer;
        if (isInviting && peer === this.#friend) meeting.send(peer, world.meetingCode().slice(0, ID_BYTES), false);
      },
      unlinked: (peer) => peer === this.#friend && this.#close(),
      message: (peer, code) => {
        if (peer !== this.#friend) return;
        if (world.meet(code)) this.#sentBytes ??= ID_BYTES;
        else this.#close();
      },
    });
    this.#close();
    this.#meeting = meeting;
  }

  #close(): void {
    this.#meeting?.close();
    this.#meeting = this.#sentBytes = null;
    this.#friend = '';
  }
}
