// Explains why the game's client could not be loaded from its server. Without this, the page would stay blank.
const TIMEOUT_MS = 10_000;

import('./egregore.js').catch(async () => {
  const dialog = document.body.appendChild(document.createElement('dialog'));
  const text = Object.assign(document.createElement('p'), { textContent: await findReason() });
  const retry = Object.assign(document.createElement('button'), { textContent: 'Try again' });
  retry.addEventListener('click', () => location.reload());
  addEventListener('online', () => location.reload());
  dialog.append(text, retry);
  dialog.showModal();
});

async function findReason() {
  if (!navigator.onLine) return 'This game needs an internet connection.';
  const where = new URL('where', import.meta.resolve('./egregore.js'));
  const problem = await fetch(where, { signal: AbortSignal.timeout(TIMEOUT_MS) })
    .then((response) => response.json())
    .catch(() => null);
  return problem?.code === 'origin-refused' ? problem.detail : `The game's server, ${where.host}, does not answer.`;
}
