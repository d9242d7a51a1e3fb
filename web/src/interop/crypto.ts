import { toBase64, type ByteView } from './bytes';
import { EgregoreError } from './errors';
import { readValue, storeOpen, tabValue, writeValue } from './store';

/**
 * The peer's identity: an ECDSA P-256 key pair in WebCrypto. The private key cannot be exported; IndexedDB keeps the
 * key object.
 *
 * Which identity: `?identity=NAME` names one that every tab with that name shares. Otherwise a browser has numbered
 * players, and a new tab is the first one that no open tab uses. Two windows are two players, and a visitor who comes
 * back tomorrow is the same one. A reload finds its number in `sessionStorage`. A duplicated tab copies that; the first
 * tab then tells it that the identity is taken.
 */
const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256' } as const;
const SIGNATURE = { name: 'ECDSA', hash: 'SHA-256' } as const;
const PREFIX = 'identity/';
/** The numbered identities of one browser. Further tabs share one. */
const IDENTITIES_MAX = 32;
/** How long to wait for a tab that holds the identity's lock but does not answer, because it hangs or is closing. */
const SILENT_TAB_MS = 10_000;

interface Identity {
  keys: CryptoKeyPair;
}

let keys: CryptoKeyPair | null = null;
let rawPublicKey = new Uint8Array();
let certifiedKey: Uint8Array | null = null;
let name = '';

/**
 * Loads or creates the identity, and resolves to its name. Call it before any other function here. Throws if WebCrypto
 * is missing, as on a page that is not from HTTPS or localhost. With `shares`, for a page that does not play, it uses
 * the tab's identity or the browser's first one, even if another tab has it.
 */
export async function cryptoStart(query: string, shares = false): Promise<string> {
  if (!globalThis.crypto?.subtle)
    throw new EgregoreError(
      'insecure-context',
      'From another device this needs HTTPS: serve with --lan, and open the address shown.',
    );
  // On a first visit, the login waits for all of these.
  void storeOpen();
  const fresh = createKeys();
  const requested = new URLSearchParams(query).get('identity');
  if (requested) name = `named:${requested.slice(0, 64)}`;
  else name = shares ? (tabValue('egregore.identity') ?? 'tab:1') : await tabIdentity();
  const saved = (await readValue(PREFIX + name)) as Identity | undefined;
  await useKeys(saved?.keys ?? (await fresh));
  // A key that could not be read this time is not overwritten.
  if (!saved?.keys) await storeKeys(saved === undefined ? 'add' : 'put');
  return name;
}

/** Replaces a key that the server has permanently refused, unless another tab has done so already. */
export async function cryptoReplaceKey(): Promise<void> {
  const refused = toBase64(rawPublicKey);
  await useKeys(((await readValue(PREFIX + name)) as Identity | undefined)?.keys);
  if (toBase64(rawPublicKey) !== refused) return;
  await useKeys();
  await storeKeys('put');
}

/**
 * Sets the key that goes with the player's signatures, as a login has returned it. If it is null, the login has failed,
 * and the previous key is used.
 */
export async function cryptoUsePlayerKey(key: Uint8Array | null): Promise<void> {
  const stored = ownKey('player-key');
  const found = key ?? ((await readValue(stored)) as Uint8Array | undefined);
  certifiedKey = found && rawPublicKey.every((byte, i) => byte === found[i]) ? found : null;
  if (key) await writeValue(stored, key);
}

/** The device's public key, with the server's certificate if the player's id is not its hash (`PlayerKeys` in C#). */
export function playerKey(): Uint8Array {
  return certifiedKey ?? rawPublicKey;
}

async function useKeys(pair?: CryptoKeyPair): Promise<void> {
  keys = pair ?? (await createKeys());
  rawPublicKey = await exportKey(keys);
  certifiedKey = null;
}

function storeKeys(mode: 'add' | 'put'): Promise<boolean> {
  return writeValue(PREFIX + name, { keys: keys! } satisfies Identity, mode);
}

/** The storage key for a value of this identity, so that two tabs do not overwrite each other's. */
export function ownKey(key: string, number?: number): string {
  const owner = number && name.startsWith('tab:') ? `tab:${number}` : name;
  return owner === 'tab:1' ? key : `${key}@${owner}`;
}

/** The stored values of this identity, or of the browser's player with that number. A named identity has its own. */
export const storeOf = (number?: number) => ({
  read: (key: string) => readValue(ownKey(key, number)),
  write: (key: string, value: unknown, method?: 'add') => writeValue(ownKey(key, number), value, method),
});

/** 65 bytes: the uncompressed point (SEC 1 section 2.3.3). */
export function cryptoPublicKey(): Uint8Array {
  return rawPublicKey;
}

/** Resolves to the signature (64 bytes r||s, IEEE P1363, over SHA-256 of the bytes). */
export async function sign(bytes: Uint8Array<ArrayBuffer>): Promise<Uint8Array> {
  if (!keys) throw new Error('cryptoStart must be called first');
  return signWith(keys, bytes);
}

export function createKeys(): Promise<CryptoKeyPair> {
  return crypto.subtle.generateKey(ALGORITHM, false, ['sign', 'verify']);
}

/** The public key as an uncompressed point. */
export async function exportKey(pair: CryptoKeyPair): Promise<Uint8Array<ArrayBuffer>> {
  return new Uint8Array(await crypto.subtle.exportKey('raw', pair.publicKey));
}

export async function signWith(pair: CryptoKeyPair, bytes: Uint8Array<ArrayBuffer>): Promise<Uint8Array> {
  return new Uint8Array(await crypto.subtle.sign(SIGNATURE, pair.privateKey, bytes));
}

/** False for a wrong signature and for a malformed key alike. */
export async function cryptoVerify(publicKey: ByteView, signature: ByteView, bytes: ByteView): Promise<boolean> {
  const point = publicKey.slice();
  const proof = signature.slice();
  const signed = bytes.slice();
  if (point.byteLength !== 65 || proof.byteLength !== 64) return false;
  try {
    return await crypto.subtle.verify(SIGNATURE, await imported(point), proof, signed);
  } catch {
    return false;
  }
}

/** `count` random bytes, at most 65,536. */
export function cryptoRandom(count: number): Uint8Array {
  return crypto.getRandomValues(new Uint8Array(count));
}

/** Recently imported public keys are cached, because a peer signs often, and importing costs more than verifying. */
const IMPORTED_MAX = 64;
const importedKeys = new Map<string, Promise<CryptoKey>>();

function imported(point: Uint8Array<ArrayBuffer>): Promise<CryptoKey> {
  const id = toBase64(point);
  let key = importedKeys.get(id);
  if (!key) {
    if (importedKeys.size >= IMPORTED_MAX) importedKeys.delete(importedKeys.keys().next().value!);
    key = crypto.subtle.importKey('raw', point, ALGORITHM, false, ['verify']);
    importedKeys.set(id, key);
  }
  return key;
}

async function tabIdentity(): Promise<string> {
  try {
    const before = sessionStorage.getItem('egregore.identity');
    if (before?.match(/^tab:\d+$/) && (await claimIdentity(before, true))) return before;
    for (let number = 1; number <= IDENTITIES_MAX; number++) {
      if (!(await claimIdentity(`tab:${number}`, false))) continue;
      sessionStorage.setItem('egregore.identity', `tab:${number}`);
      return `tab:${number}`;
    }
  } catch {
    // A browser that refuses this stores no keys either, so each load creates a new player.
  }
  return 'tab:more';
}

/**
 * Resolves to false if another tab has the identity. The lock alone does not show that: after a reload, the previous
 * page may hold it for seconds. So the holder is asked; an open page answers, and a closing one releases it.
 */
function claimIdentity(identity: string, isReload: boolean): Promise<boolean> {
  const channel = new BroadcastChannel(`egregore.${identity}`);
  const taken = new AbortController();
  setTimeout(() => taken.abort(), SILENT_TAB_MS);
  return new Promise((resolve) => {
    channel.onmessage = ({ data }) => data === 'taken' && taken.abort();
    navigator.locks
      .request(channel.name, isReload ? { signal: taken.signal } : { ifAvailable: true }, (lock) => {
        if (!lock) return Promise.reject(new Error('taken'));
        channel.onmessage = ({ data }) => data === 'free?' && channel.postMessage('taken');
        resolve(true);
        return new Promise<void>(() => {});
      })
      .catch(() => {
        channel.close();
        resolve(false);
      });
    if (isReload) channel.postMessage('free?');
  });
}
