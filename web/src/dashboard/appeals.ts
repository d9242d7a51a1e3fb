import { fetchAsOperator, storeKey, needsKey } from './key';

/** `AppealInfo` in src/Server/Egregore.Server/Api/AppealApi.cs. */
interface AppealInfo {
  peer: string;
  name: string;
  text: string;
  penalty: string;
}

/**
 * The dashboard's appeals section. It loads only at the operator's request, because each read is recorded in the audit
 * log.
 */
export function offerAppeals(): void {
  const key = document.querySelector<HTMLInputElement>('#appeals-key')!;
  const note = document.getElementById('appeals-note')!;
  document.getElementById('appeals-form')!.addEventListener('submit', (event) => {
    event.preventDefault();
    if (key.value) storeKey(key.value);
    void poll();
  });

  async function callApi(path: string, payload?: object): Promise<Response | null> {
    const answer = await fetchAsOperator(path, payload).catch(() => null);
    key.parentElement!.hidden = !needsKey(answer);
    if (answer?.ok) return answer;
    const problem = (await answer?.json().catch(() => null)) as { detail?: string } | null;
    note.textContent = problem?.detail ?? 'The server does not answer.';
    return null;
  }

  async function poll(): Promise<void> {
    const appeals = (await (await callApi('/api/appeals'))?.json()) as AppealInfo[] | undefined;
    if (!appeals) return;
    note.textContent = appeals.length === 0 ? 'No appeals are pending.' : '';
    document.getElementById('appeals')!.replaceChildren(...appeals.map(entryOf));
  }

  function entryOf({ peer, name, text, penalty }: AppealInfo): HTMLElement {
    const withText = (tag: string, textContent: string) => Object.assign(document.createElement(tag), { textContent });
    const entry = document.createElement('li');
    entry.append(withText('b', name || peer.slice(0, 8)), ` · ${penalty}`, withText('blockquote', text));
    for (const isGranted of [true, false]) {
      const button = withText('button', isGranted ? 'Lift the penalty' : 'Uphold it');
      button.onclick = async () => (await callApi(`/api/appeals/${peer}`, { isGranted })) && poll();
      entry.append(button, ' ');
    }
    return entry;
  }
}
