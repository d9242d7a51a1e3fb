import type { World } from '@web/src/client/main';
import { fromBase64, toBase64Url } from '@web/src/interop/bytes';
import { linkSwitch } from '@web/src/ui/strangers';
import { ID_BYTES, type Invitations } from './invitations';

const POLL_MS = 500;

/** The panel in which two people exchange the codes that link their pages. */
export function initMeeting(world: World, panel: HTMLDetailsElement, invitations: Invitations | null): void {
  const mine = panel.querySelector('textarea')!;
  const theirs = panel.querySelector('input')!;
  const status = panel.querySelector('[role=status]')!;
  const consent = linkSwitch();
  consent.querySelector('small')!.textContent =
    '(You can then share without the server, and they learn your IP address.)';
  panel.before(consent);
  if (invitations) {
    const invite = panel.querySelector<HTMLElement>('#invite')!;
    invite.hidden = false;
    invite.querySelector('button')!.onclick = () =>
      (invite.querySelector('code')!.textContent = invitations.invite(world));
  }
  mine.addEventListener('focus', () => mine.select());
  theirs.addEventListener('input', () => theirs.setCustomValidity(''));
  panel.addEventListener('submit', (event) => {
    event.preventDefault();
    if (invitations?.accept(world, theirs.value) || world.meet(bytesOf(theirs.value))) theirs.value = '';
    else {
      theirs.setCustomValidity('Paste the whole code of a friend who is not linked with you yet.');
      theirs.reportValidity();
    }
  });
  setInterval(() => {
    if (!panel.open && !invitations?.status) return;
    const code = world.meetingCode();
    invitations?.forward(code);
    const { direct } = world.figures();
    const text =
      invitations?.status ||
      (code.length > ID_BYTES
        ? 'Your code has changed. Send it to your friend.'
        : `You are linked with ${direct} ${direct === 1 ? 'player' : 'players'}.`);
    // Writing the same text would clear a selection, and a screen reader would repeat it.
    if (mine.value !== toBase64Url(code)) mine.value = toBase64Url(code);
    if (status.textContent !== text) status.textContent = text;
  }, POLL_MS);
}

function bytesOf(code: string): Uint8Array {
  try {
    return fromBase64(code);
  } catch {
    return new Uint8Array();
  }
}
