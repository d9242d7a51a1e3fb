import { account } from '/egregore.js';
import { element } from './hud';

/** The account's controls: signing in on the start screen, and adding a passkey in the menu. */
export async function showAccount(): Promise<void> {
  const me = await account();
  for (const panel of [element('start-account'), element('menu-account')]) {
    const problem = panel.querySelector('.bad')!;
    const show = () => {
      panel.querySelector<HTMLElement>('.guest')!.hidden = !me.isGuest;
      panel.querySelector<HTMLElement>('.signed-in')!.hidden = me.isGuest;
      problem.textContent = me.problem;
    };
    for (const link of panel.querySelectorAll('a')) link.href = me.pageUrl;
    const button = panel.querySelector('button')!;
    button.disabled = false;
    button.onclick = () =>
      (button.id === 'add-passkey' ? me.addPasskey() : me.signInWithPasskey()).catch((error: Error) => {
        problem.textContent = error.message;
      });
    me.onChange(show);
    show();
  }
}
