import { FRAGMENT } from './secret';

/** The query stays behind, since it may name this player. */
export const linkTo = (secret: string) => location.href.split(/[?#]/)[0] + FRAGMENT + secret;

/** Starts the page again without its invitation. */
export function dropInvitation(): void {
  setFragment('');
  location.reload();
}

export function setFragment(fragment: string): void {
  history.replaceState(history.state, '', location.href.split('#')[0] + fragment);
}
