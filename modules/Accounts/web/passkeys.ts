import { fromBase64, toBase64Url } from '@web/src/interop/bytes';
import type { Device } from '@web/src/interop/device';

/** WebAuthn's options in their JSON form. Phones from before 2025 cannot parse that themselves. */
interface Options {
  challenge: string;
  user?: { id: string };
  excludeCredentials?: { id: string }[];
}

/** Runs a WebAuthn ceremony with the server: `add` creates a passkey, and `use` signs in with one. */
export async function runPasskey(device: Device, kind: 'add' | 'use'): Promise<void> {
  if (/^[\d.]+$|^\[/.test(location.hostname))
    throw device.error(
      'sign-in-failed',
      'Passkeys do not work at an IP address. Open the game as localhost, or by its name.',
    );
  if (!globalThis.PublicKeyCredential) throw device.error('sign-in-failed', 'This browser has no passkeys.');
  const { options, state } = await device.ask<{ options: Options; state: string }>(`passkey/${kind}/begin`);
  const decoded = <T extends { id: string }>(value: T) => ({ ...value, id: fromBase64(value.id) });
  const publicKey = {
    ...options,
    challenge: fromBase64(options.challenge),
    user: options.user && decoded(options.user),
    excludeCredentials: options.excludeCredentials?.map(decoded),
  } as unknown as PublicKeyCredentialCreationOptions;
  const ceremony =
    kind === 'add' ? navigator.credentials.create({ publicKey }) : navigator.credentials.get({ publicKey });
  const credential = (await ceremony.catch((error: Error) => {
    throw device.error('sign-in-failed', textOf(error));
  })) as PublicKeyCredential;
  await device.ask(`passkey/${kind}`, { state, credential: toJson(credential) });
}

function toJson({ id, type, response }: PublicKeyCredential): object {
  const fields = ['clientDataJSON', 'attestationObject', 'authenticatorData', 'signature', 'userHandle'];
  const bytes = response as unknown as Record<string, ArrayBuffer | undefined>;
  const encoded = fields.flatMap((name) => (bytes[name] ? [[name, toBase64Url(new Uint8Array(bytes[name]))]] : []));
  return { id, type, clientExtensionResults: {}, response: Object.fromEntries(encoded) as object };
}

function textOf({ name, message }: Error): string {
  if (name === 'NotAllowedError') return 'No passkey was used: the request was cancelled or took too long.';
  if (name === 'InvalidStateError') return 'This device has a passkey for your account already.';
  return `The browser refused the passkey. ${message}`;
}
