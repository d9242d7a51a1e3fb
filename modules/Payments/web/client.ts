import { toBase64Url } from '@web/src/interop/bytes';
import type { Device } from '@web/src/interop/device';
import { post, Refused } from '@web/src/interop/session';
import { tabValue } from '@web/src/interop/store';

/** The players' routes of `/api/payments`, called on behalf of a device. */
export function connect(device: Device) {
  const unanswered = new Map<string, string>();

  async function ask<T>(path: string, body: object = {}): Promise<T> {
    const { ticket, server } = await device.logIn();
    return post<T>(`/api/payments/${path}`, { ...body, ticket }, server);
  }

  /** Repeats the id of an equal request that got no answer, also after a reload, so that a retry never pays twice. */
  async function askOnce<T>(path: string, body: object): Promise<T> {
    const key = `egregore.${path}.${JSON.stringify(body)}`;
    const remember = (value: string) => (unanswered.set(key, value), tabValue(key, value));
    const earlier = unanswered.get(key) || tabValue(key);
    const id = earlier || toBase64Url(crypto.getRandomValues(new Uint8Array(16)));
    remember(id);
    const answer = await ask<T>(path, { ...body, id }).catch((error: unknown) => {
      if (error instanceof Refused && (error.errorCode as string) === 'id-reused') remember('');
      throw error;
    });
    remember('');
    return answer;
  }

  return { ask, askOnce };
}
