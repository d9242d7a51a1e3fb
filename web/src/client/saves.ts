// The server's save slots. This is a bundle of its own, so it gets the page's session as arguments.
import type { SavedRoom } from '../../npm/api';
import type * as session from '../interop/session';
import { tabValue } from '../interop/store';

/** Transferring a save file can take a long time. */
const FILE_MS_MAX = 120_000;

/** In `sessionStorage`: the save from which this tab has started its room. */
const LOADED_FROM = 'loaded-from';

type Named = Pick<session.RoomInfo, 'room'>;

export function connect(
  request: typeof session.request,
  getTicket: () => Promise<string>,
  seatIn: (room: string) => Promise<Named | null>,
) {
  async function requestSaves<T>(path: string, init: Parameters<typeof request>[1] = {}): Promise<T> {
    const headers = { 'egregore-ticket': await getTicket() };
    return request<T>(`/api/saves${path}`, { ...init, headers, timeoutMs: FILE_MS_MAX });
  }

  return {
    listSaves: () => requestSaves<SavedRoom[]>(''),
    downloadSave: (slot: number) => requestSaves<Blob>(`/${slot}`, { isFile: true }),

    /** Starts a private room. A reloaded page returns to its previous one, or it would lose what happened there. */
    async load(save: number | Blob, previous: string | null): Promise<Named> {
      const isSlot = typeof save === 'number';
      const source = isSlot ? `${save}` : `${(save as File).name} ${save.size}`;
      const isSame = previous && tabValue(LOADED_FROM) === source;
      tabValue(LOADED_FROM, source);
      const kept = isSame && (await seatIn(previous));
      if (kept) return kept;
      return requestSaves(isSlot ? `/load?slot=${save}` : '/load', { method: 'POST', body: isSlot ? null : save });
    },
  };
}
