import type { SavedRoom } from '../../npm/api';
import { request, sessionTicket } from '../edge/session';

/** Transferring a save file can take a long time. */
const FILE_MS_MAX = 120_000;

export const fetchSaves = () => requestSaves<SavedRoom[]>('');

export const fetchSaveFile = (slot: number) => requestSaves<Blob>(`/${slot}`, { isFile: true });

/** Starts a private room from a slot or a file. */
export const loadSave = (save: number | Blob) =>
  typeof save === 'number'
    ? requestSaves<{ room: string }>(`/load?slot=${save}`, { method: 'POST' })
    : requestSaves<{ room: string }>('/load', { method: 'POST', body: save });

async function requestSaves<T>(path: string, init: Parameters<typeof request>[1] = {}): Promise<T> {
    const headers = { 'egregore-ticket': await sessionTicket() };
    return request<T>(`/api/saves${path}`, { ...init, headers, timeoutMs: FILE_MS_MAX });
}
