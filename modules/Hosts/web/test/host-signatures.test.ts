import { expect, test } from 'vitest';
import { verify } from '../program';

const ECDSA = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };

test('a hosting browser accepts the signatures of WebCrypto, and no forged or malformed one', async () => {
  const pair = await crypto.subtle.generateKey(ECDSA, false, ['sign', 'verify']);
  const key = new Uint8Array(await crypto.subtle.exportKey('raw', pair.publicKey));
  // Half of all signatures have a high S.
  for (let i = 0; i < 10; i++) {
    const data = Uint8Array.of(i);
    const signature = new Uint8Array(await crypto.subtle.sign(ECDSA, pair.privateKey, data));
    expect(verify(key, data, signature)).toBe(true);
    expect(verify(key, Uint8Array.of(i + 1), signature)).toBe(false);
    expect(verify(key, data, signature.subarray(1))).toBe(false);
    expect(verify(new Uint8Array(key.length).fill(4), data, signature)).toBe(false);
  }
});
