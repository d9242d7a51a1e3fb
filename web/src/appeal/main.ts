import { startError } from '../interop/away';
import { cryptoStart } from '../interop/crypto';
import { post, Refused, sessionTicket } from '../interop/session';
import { showBrand } from '../ui/brand';
import '../ui/page.css';

/** `PenaltyInfo` in src/Egregore.Server/Routes/AppealApi.cs. */
interface PenaltyInfo {
  penalty?: string | null;
  minutes: number;
  appeal?: 'Open' | 'Refused' | 'Granted' | null;
}

const POLL_MS = 3000;
const APPEAL_TEXTS = {
  Open: 'The operator has not reviewed your appeal yet.',
  Refused: 'Your appeal was not granted.',
  Granted: 'The operator has lifted your penalty. You can play again.',
};

const form = document.querySelector('form')!;
const problem = document.getElementById('problem')!;
const identity = cryptoStart(location.search);
let isWaiting = false;

document.querySelector<HTMLAnchorElement>('#back')!.search = location.search;
form.addEventListener('submit', (event) => {
  event.preventDefault();
  void fetchStatus(document.querySelector('textarea')!.value);
});
setInterval(() => isWaiting && void fetchStatus(), POLL_MS);
void showBrand();
void fetchStatus();

async function fetchStatus(appeal?: string): Promise<void> {
  try {
    await identity;
    const info = await post<PenaltyInfo>('/api/penalty', { ticket: await sessionTicket(), appeal });
    const status = document.getElementById('penalty')!;
    if (status.textContent !== textOf(info)) status.textContent = textOf(info);
    form.hidden = !info.penalty || Boolean(info.appeal);
    isWaiting = info.appeal === 'Open';
    problem.textContent = '';
  } catch (error) {
    problem.textContent = error instanceof Refused ? error.text : startError(error).message;
  }
}

function textOf({ penalty, minutes, appeal }: PenaltyInfo): string {
  const appealText = appeal ? APPEAL_TEXTS[appeal] : '';
  if (penalty)
    return `Your penalty (${penalty}) ends in ${minutes} ${minutes === 1 ? 'minute' : 'minutes'}. ${appealText}`;
  return (
    appealText || 'You have no penalty. Each tab is a separate player: open this page in the tab in which you played.'
  );
}
