import type { Alias } from '@web/src/client/core';
import { playerId } from '@web/src/client/players';
import { createKeys, exportKey, signWith } from '@web/src/interop/crypto';
import type { Device } from '@web/src/interop/device';

const FOLDER = 'hosted/';
const KEYS = `${FOLDER}keys`;

/**
 * Loads the player's second identity, or creates it. A host chooses much of what its guests sign and store. With the
 * identity that the server knows, it could collect signatures that frame a guest there, or plant trusted content.
 */
export async function loadAlias(store: ReturnType<Device['storeOf']>): Promise<Omit<Alias, 'iceServers'>> {
  const load = async () => {
    const stored = (await store.read(KEYS)) as CryptoKeyPair | undefined;
    const keys = stored ?? (await createKeys());
    // A key that could not be read this time is not overwritten.
    if (!stored) await store.write(KEYS, keys, 'add');
    return keys;
  };
  // Two tabs must not each create one. A frame without locks has no storage either.
  const keys = await (globalThis.navigator?.locks?.request(`egregore.${KEYS}`, load).catch(load) ?? load());
  const publicKey = await exportKey(keys);
  return {
    self: await playerId(publicKey),
    publicKey,
    sign: (bytes) => signWith(keys, bytes),
    read: (key) => store.read(FOLDER + key),
    write: (key, value) => store.write(FOLDER + key, value),
  };
}
