import type { PlayerHelper } from './consent';
import styles from './control.css?inline';
import markup from './control.html?raw';
import { formatCredits, formatKernel } from './format';

const formatTasks = (tasks: number) => `${tasks} ${tasks === 1 ? 'task' : 'tasks'}`;

/** Adds the ready-made control to a page; `Helping.showControl` in api.d.ts documents it. */
export function showControl(helper: PlayerHelper, parent?: Element, isOpen = false): () => void {
  const host = document.createElement('egregore-help');
  const root = host.attachShadow({ mode: 'open' });
  // A constructed style sheet needs no exception in the page's content security policy.
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(styles);
  root.adoptedStyleSheets = [sheet];
  root.innerHTML = markup;
  host.toggleAttribute('floating', !parent);
  const part = <T extends HTMLElement>(id: string) => root.getElementById(id) as T;
  const details = part<HTMLDetailsElement>('control');
  const slider = part<HTMLInputElement>('share');
  details.open = isOpen;

  const showShare = () => (part('share-text').textContent = `${slider.value} % of one core`);
  const show = () => {
    host.dataset['status'] = helper.status;
    part('status').textContent = helper.text;
    const credits = formatCredits(BigInt(Math.round(helper.credits * 1e6)));
    part('count').textContent = helper.tasks === 0 ? '' : `${formatTasks(helper.tasks)} · ${credits} credits`;
    part('work').replaceChildren(
      ...Object.entries(helper.work).flatMap(([kernel, tasks]) => [
        Object.assign(document.createElement('dt'), { textContent: formatKernel(kernel) }),
        Object.assign(document.createElement('dd'), { textContent: formatTasks(tasks) }),
      ]),
    );
    part('agree').hidden = helper.isAgreed;
    part('decline').hidden = helper.status === 'declined';
    part('decline').textContent = helper.isAgreed ? 'Stop helping' : 'No, thanks';
    if (helper.isAgreed) slider.value = String(Math.round(helper.share * 100));
    showShare();
  };
  const answer = (give: () => void) => () => {
    give();
    details.open = isOpen;
  };
  part('unknown-power').hidden = helper.reportsPower;
  part('agree').onclick = answer(() => helper.agree(slider.valueAsNumber / 100));
  part('decline').onclick = answer(() => helper.decline());
  slider.value = String(Math.round(helper.share * 100));
  slider.oninput = () => (helper.isAgreed ? helper.agree(slider.valueAsNumber / 100) : showShare());
  // After a click, the game gets its keys back: Space would otherwise press the same button again.
  root.addEventListener('click', (event) => {
    if ((event as MouseEvent).detail > 0) (root.activeElement as HTMLElement | null)?.blur();
  });
  for (const type of ['pointerdown', 'mousedown', 'touchstart'])
    host.addEventListener(type, (event) => event.stopPropagation(), { passive: true });

  const unsubscribe = helper.onChange(show);
  show();
  (parent ?? document.body).append(host);
  return () => {
    unsubscribe();
    host.remove();
  };
}
