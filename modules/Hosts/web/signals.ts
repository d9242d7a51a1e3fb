// What the devices of a meeting tell each other through a relay. See "Meetings" in docs/internals/hosts.md.
import { concat, fromUtf8, toHex, toUtf8 } from '@web/src/interop/bytes';
import { createKeys, cryptoVerify, exportKey, signWith } from '@web/src/interop/crypto';

/** As `Introducer.SignalBytesMax`. An offer takes about 1 kB. */
export const SIGNAL_BYTES_MAX = 8192;
/** The mailbox that every device of a meeting reads. */
export const EVERYBODY = '0'.repeat(16);

const NONCE_BYTES = 12;
const KEY_BYTES = 65;
const SIGNATURE_BYTES = 64;
const LABEL = 'egregore meeting 1\n';

/** A device's key. The player's id is its hash. */
export interface Identity {
  publicKey: Uint8Array;
  sign(bytes: Uint8Array<ArrayBuffer>): Promise<Uint8Array>;
}

export interface Signal {
  /** `hello` asks for an offer, and `refusal` declines that. */
  type: 'hello' | 'refusal' | 'offer' | 'answer' | 'candidates';
  /** The receiver's id and mailbox; empty in a hello to everybody. */
  to: string;
  /** The sender's mailbox: 16 hexadecimal digits, new at each visit. */
  mailbox: string;
  /** It rises with each signal of a player, also from one visit to the next. */
  sequence: number;
  build: string;
  /** The link's name, which the offering device chooses. */
  link: string;
  /** A session description, or one candidate in each line. */
  text: string;
}

export const randomHex = (bytes: number) => toHex(crypto.getRandomValues(new Uint8Array(bytes)));

export async function newIdentity(): Promise<Identity> {
  const keys = await createKeys();
  return { publicKey: await exportKey(keys), sign: (bytes) => signWith(keys, bytes) };
}

/** As `PeerId.FromPublicKey`. */
export async function idOf(publicKey: Uint8Array): Promise<string> {
  return toHex(new Uint8Array(await crypto.subtle.digest('SHA-256', publicKey.slice()), 0, 16));
}

/** Signs and encrypts the signals of one meeting: `nonce 12 | AES-GCM(public key 65 | signature 64 | JSON)`. */
export class SignalCipher {
  /** The meeting's name at a relay: 32 hexadecimal digits, which do not reveal the secret. */
  readonly topic: string;
  readonly #key: CryptoKey;

  private constructor(topic: string, key: CryptoKey) {
    this.topic = topic;
    this.#key = key;
  }

  static async derive(secret: string): Promise<SignalCipher> {
    const { subtle } = crypto;
    const root = await subtle.importKey('raw', toUtf8(secret), 'HKDF', false, ['deriveBits', 'deriveKey']);
    const use = (info: string) => ({ name: 'HKDF', hash: 'SHA-256', salt: toUtf8(LABEL), info: toUtf8(info) });
    return new SignalCipher(
      toHex(new Uint8Array(await subtle.deriveBits(use('topic'), root, 128))),
      await subtle.deriveKey(use('key'), root, { name: 'AES-GCM', length: 256 }, false, ['encrypt', 'decrypt']),
    );
  }

  async seal(signal: Signal, sender: Identity): Promise<Uint8Array> {
    const json = toUtf8(JSON.stringify(signal));
    const plain = concat([sender.publicKey, await sender.sign(this.#signingBytes(json)), json]);
    const iv = crypto.getRandomValues(new Uint8Array(NONCE_BYTES));
    return concat([iv, new Uint8Array(await crypto.subtle.encrypt({ name: 'AES-GCM', iv }, this.#key, plain))]);
  }

  /** Null if the bytes are forged, malformed, or from another meeting. */
  async open(bytes: Uint8Array): Promise<{ sender: string; signal: Signal } | null> {
    try {
      const algorithm = { name: 'AES-GCM', iv: bytes.slice(0, NONCE_BYTES) };
      const plain = new Uint8Array(await crypto.subtle.decrypt(algorithm, this.#key, bytes.slice(NONCE_BYTES)));
      const key = plain.subarray(0, KEY_BYTES);
      const signature = plain.subarray(KEY_BYTES, KEY_BYTES + SIGNATURE_BYTES);
      const json = plain.subarray(KEY_BYTES + SIGNATURE_BYTES);
      if (!(await cryptoVerify(key, signature, this.#signingBytes(json)))) return null;
      const signal = JSON.parse(fromUtf8(json)) as Signal;
      return isWellFormed(signal) ? { sender: await idOf(key), signal } : null;
    } catch {
      return null;
    }
  }

  /** The prefix keeps a signature from counting in another meeting, or as a login. */
  #signingBytes(json: Uint8Array): Uint8Array<ArrayBuffer> {
    return concat([toUtf8(LABEL + this.topic), json]);
  }
}

function isWellFormed({ type, to, mailbox, sequence, build, link, text }: Signal): boolean {
  return (
    [type, to, mailbox, build, link, text].every((field) => typeof field === 'string') &&
    Number.isSafeInteger(sequence) &&
    // Replies repeat these two, and a relay would disconnect their sender for a wildcard or for their size.
    /^[0-9a-f]{16}$/.test(mailbox) &&
    /^[0-9a-f]{0,16}$/.test(link) &&
    mailbox !== EVERYBODY
  );
}
