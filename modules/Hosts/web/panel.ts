import { generate } from 'lean-qr/nano';
import type { Host, HostOptions } from '@web/npm/api';
import type { Roster } from '@web/src/client/hosts';
import { button, h } from '@web/src/ui/dom';
import css from './panel.css?inline';

const ALONE =
  'This device has lost the other players. You can wait for them, or continue alone. ' +
  'If they are still playing, there will be two separate games.';

/** The default interface of `world.host`: a button, and a dialog with the invitation, the vote and any warning. */
export class Panel {
  readonly #host: Host;
  readonly #world: Roster;
  readonly #ui: HostOptions['hostUi'];
  readonly #style = h('style', { textContent: css });
  readonly #button = button('', () => this.open(), { className: 'egregore-host-button', hidden: true });
  readonly #stop = h('button', { type: 'button', className: 'egregore-host-button stop', textContent: 'Stop waiting' });
  readonly #title = h('h2');
  readonly #alert = h('p', { role: 'alert' });
  readonly #invitation = h('div');
  readonly #roles = h('p');
  readonly #vote = button('', () => this.#host.vote(!this.#hasVoted));
  readonly #continue = button('Continue alone', () => this.#host.continueAlone(), { className: 'primary' });
  readonly #close = button('', () => this.#dialog.close());
  readonly #dialog = h('dialog', { className: 'egregore-host', tabIndex: -1 });
  /** What the dialog has last opened itself for. */
  #announced: string | null = null;
  /** The button's text when the dialog last closed. Old news must not cover the page's own buttons. */
  #seen = '';
  #wasPaused = false;

  constructor(host: Host, world: Roster, ui: HostOptions['hostUi']) {
    [this.#host, this.#world, this.#ui] = [host, world, ui];
    const dialog = this.#dialog;
    if (host.invitation) this.#invitation.append(...invite(host.invitation));
    const buttons = h('footer', {}, this.#vote, this.#continue, this.#close);
    dialog.append(this.#title, this.#alert, this.#invitation, this.#roles, buttons);
    // The game must not see these keys.
    dialog.onkeydown = (event) => event.stopPropagation();
    dialog.onclose = () => {
      if (!this.#wasPaused) host.resume();
      // The game's own keys would press it again.
      this.#button.blur();
      this.#seen = this.#button.textContent;
      this.#update();
    };
    // First, so that the page's own rules win.
    document.head.prepend(this.#style);
    document.body.append(this.#button, dialog);
    host.onChange(() => this.#update());
    // The world is still being constructed. Names arrive with its rows.
    queueMicrotask(() => {
      this.#update();
      world.onChange(() => dialog.open && write(this.#roles, this.#describeRoles()));
    });
  }

  get #hasVoted(): boolean {
    return this.#host.votes.includes(this.#world.self);
  }

  /** A room on the device pauses while the player has the dialog open. */
  open(): void {
    if (this.#dialog.open) return;
    this.#show();
    if (this.#host.kind === 'device') this.#host.pause();
  }

  /** Shows a button until the host is found. */
  offerToStop(stop: () => void): void {
    if (this.#ui === 'none' || this.#stop.isConnected) return;
    this.#stop.onclick = stop;
    document.body.append(this.#stop);
  }

  remove(): void {
    for (const element of [this.#style, this.#button, this.#stop, this.#dialog]) element.remove();
  }

  #show(): void {
    if (this.#dialog.open || !this.#dialog.isConnected) return;
    this.#wasPaused = this.#host.isPaused;
    write(this.#roles, this.#describeRoles());
    document.exitPointerLock?.();
    this.#dialog.showModal();
    // A key that was meant for the game must not press a button.
    this.#dialog.focus();
  }

  #update(): void {
    const { kind, phase, player, votes, votesNeeded, warning } = this.#host;
    const [isAlone, isDevice] = [phase === 'alone', kind === 'device'];
    const alert = isAlone ? ALONE : warning;
    const title = isAlone ? 'Where is everybody?' : warning ? 'Warning' : isDevice ? 'Paused' : 'Invite your friends';
    const poll = votes.length > 0 && `New host? ${votes.length} of ${votesNeeded} votes`;
    const news = isAlone ? 'Waiting for the others' : poll || (!isDevice && warning && 'Warning');

    write(this.#button, news || (isDevice ? 'Pause' : 'Invite'));
    if (!news || isAlone) this.#seen = '';
    const isNeeded = this.#ui === 'all' || (this.#ui === 'dialogs' && news && news !== this.#seen);
    this.#button.hidden = !isNeeded || phase === 'searching';
    if (phase !== 'searching') this.#stop.remove();
    this.#button.classList.toggle('news', !!news);
    write(this.#title, (this.#dialog.ariaLabel = title));
    write(this.#alert, alert ?? '');
    write(this.#roles, this.#describeRoles());
    write(this.#vote, this.#hasVoted ? 'Withdraw my vote' : 'Vote for another host');
    write(this.#close, isAlone ? 'Wait' : 'Back to the game');
    this.#invitation.hidden = isAlone || isDevice;
    this.#vote.hidden = phase !== 'live' || player === this.#world.self;
    this.#continue.hidden = !isAlone;

    if (alert === this.#announced) return;
    this.#announced = alert;
    if (!alert) this.#dialog.close();
    else if (this.#ui !== 'none') this.#show();
  }

  #describeRoles(): string {
    const { kind, phase, player, successor, votes, votesNeeded } = this.#host;
    if (kind === 'device' || phase !== 'live' || !player) return '';
    // Isolated, so that a name cannot reverse the text after it.
    const name = (id: string) => (id === this.#world.self ? 'you' : `\u2068${this.#world.nameOf(id)}\u2069`);
    const parts = [`Host: ${name(player)}.`];
    if (successor) parts.push(`Next in line: ${name(successor)}.`);
    if (votes.length > 0) parts.push(`For another host: ${votes.map(name).join(', ')} (${votesNeeded} needed).`);
    return parts.join(' ');
  }
}

function invite({ link, code }: NonNullable<Host['invitation']>): HTMLElement[] {
  const image = h('canvas', { role: 'img', ariaLabel: 'The link as a QR code' });
  generate(link).toCanvas(image, { on: [0, 0, 0], off: [255, 255, 255] });
  const field = h('input', { value: link, readOnly: true, ariaLabel: 'Link', onclick: () => field.select() });
  const copyLink = async () => {
    try {
      await navigator.clipboard.writeText(link);
      write(copy, 'Copied');
    } catch {
      // A portal's frame may have no access to the clipboard.
      field.select();
      write(copy, document.execCommand('copy') ? 'Copied' : 'Selected');
    }
  };
  const copy = button('Copy link', copyLink, { className: 'primary', onblur: () => write(copy, 'Copy link') });
  const note = h('small', {}, "Anybody with this link or code can join, and learns the players' IP addresses.");
  return [image, h('code', {}, code), field, copy, note];
}

function write(element: HTMLElement, text: string): void {
  if (element.textContent !== text) element.textContent = text;
}
