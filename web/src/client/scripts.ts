import { device, type Device } from '../edge/device';
import { unreachable } from '../edge/session';

const TIMEOUT_MS = 10_000;

let attempts = 0;

/** Loads `/modules/NAME.js`, and hands it this page's key and server. Rejects with the code `unreachable`. */
export function connectScript<T>(name: string): Promise<T> {
  // A browser remembers a failed import by its address.
  return import(/* @vite-ignore */ device.address(`/modules/${name}.js${attempts ? `?attempt=${attempts}` : ''}`)).then(
    (script: { connect(device: Device): T | Promise<T> }) => script.connect(device),
    () => {
      attempts++;
      throw unreachable();
    },
  );
}

/** Whether the server answers that it has no such script. A failed import does not say why it failed. */
export function lacksScript(name: string): Promise<boolean> {
  return fetch(device.address(`/modules/${name}.js`), { signal: AbortSignal.timeout(TIMEOUT_MS) }).then(
    ({ status }) => status === 404,
    () => false,
  );
}
