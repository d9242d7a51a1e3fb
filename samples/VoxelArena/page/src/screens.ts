import { element } from './hud';
import type { Input } from './input';
import { LEVELS } from './quality';
import { cutName, parseDrawingHelp, saveSettings, type Settings } from './settings';

const VIEW_DISTANCES = [3, 4, 5, 6, 8, 10, 12];

/** The panels shown before and over the game: start, loading, menu with settings, help, and the fatal error screen. */
export class Screens {
  onSettings: () => void = () => {};
  onPhoto: () => void = () => {};
  onLibrary: () => void = () => {};
  onNetwork: () => void = () => {};
  onReport: () => void = () => {};
  /** Whether another overlay is open, which no panel may cover. */
  isCovered: () => boolean = () => false;
  private readonly menu = element('menu') as HTMLDialogElement;
  private readonly help = element('help') as HTMLDialogElement;
  private readonly settings: Settings;
  private input: Input | null = null;

  constructor(settings: Settings) {
    this.settings = settings;
    const name = element('name') as HTMLInputElement;
    // The player may have typed a name before this script loaded.
    name.value ||= settings.name;
    if (settings.name) element('lead').textContent = `Welcome back, ${settings.name}. Walk in to continue.`;
    element('fatal-reload').addEventListener('click', () => location.reload());
    element('open-help').addEventListener('click', () => this.open(this.help));
    element('open-menu').addEventListener('click', () => this.open(this.menu));
    element('open-photo').addEventListener('click', () => this.onPhoto());
    element('menu-library').addEventListener('click', () => {
      this.menu.close();
      this.onLibrary();
    });
    element('menu-network').addEventListener('click', () => {
      this.menu.close();
      this.onNetwork();
    });
    element('menu-photo').addEventListener('click', () => {
      // Wait until the menu has released the input.
      this.menu.addEventListener('close', () => this.onPhoto(), { once: true });
      this.menu.close();
    });
    element('menu-help').addEventListener('click', () => {
      this.menu.close();
      this.open(this.help);
    });
    for (const dialog of [this.menu, this.help]) {
      dialog.addEventListener('close', () => this.closed());
      // A click beside the panel is a click on the dialog itself.
      dialog.addEventListener('click', (e) => {
        if (e.target === dialog) dialog.close();
      });
    }
    this.bindSettings();
    this.bindSound();
  }

  get isOpen(): boolean {
    return this.menu.open || this.help.open;
  }

  /** Resolves to the player's name once they enter the game. */
  waitForEntry(autoJoinName: string | null): Promise<string> {
    const form = element('start-form') as HTMLFormElement;
    const name = element('name') as HTMLInputElement;
    const button = element('walk-in') as HTMLButtonElement;
    if (!matchMedia('(pointer: coarse)').matches) name.focus();
    return new Promise((resolve) => {
      const enter = () => {
        const chosen = name.value.trim() || `Wanderer ${Math.floor(Math.random() * 900 + 100)}`;
        this.settings.name = name.value.trim();
        saveSettings(this.settings);
        button.disabled = true;
        element('start').hidden = true;
        resolve(chosen);
      };
      form.addEventListener('submit', (e) => {
        e.preventDefault();
        enter();
      });
      // The button was disabled until now, because the browser would have submitted the form and reloaded the page.
      button.disabled = false;
      if (autoJoinName !== null) {
        name.value = cutName(autoJoinName);
        enter();
      }
    });
  }

  /** Shows on the start screen how much of the game has been downloaded, from 0 to 1. */
  downloading(share: number): void {
    element('start').querySelector('progress')!.value = share;
  }

  /** Covers the world while the player joins. `share` is how much of the ground around the player is ready. */
  loading(text: string | null, share = 0): void {
    element('loading').hidden = text === null;
    element('loading').querySelector('progress')!.value = share;
    if (text !== null) element('loading-text').textContent = text;
  }

  /** From here on the dialogs pause the player's input and release the pointer lock. */
  attach(input: Input): void {
    this.input = input;
    input.onKey = (key) => {
      if (this.isOpen) return;
      if (key === 'photo') this.onPhoto();
      else if (key === 'library') this.onLibrary();
      else if (key === 'report') this.onReport();
      else this.open(key === 'help' ? this.help : this.menu);
    };
    // Escape releases the pointer before the page sees the key: so losing the lock opens the menu.
    input.onLock = (locked) => {
      if (!locked && !this.isOpen && document.hasFocus()) this.open(this.menu);
      // A lock that was requested just before the menu opened would make it unusable.
      if (locked && this.isOpen) document.exitPointerLock();
    };
  }

  /** The button reloads the page, whatever its label. */
  fatal(title: string, text: string, button = 'Reload'): void {
    element('fatal-title').textContent = title;
    element('fatal-text').textContent = text;
    element('fatal-reload').textContent = button;
    element('fatal-appeal').hidden = !text.includes('/appeal');
    element('fatal-appeal').onclick = () => location.assign(`appeal${location.search}`);
    element('fatal').hidden = false;
    // Releasing the pointer lock must no longer open the menu.
    if (this.input) this.input.onLock = (locked) => locked && document.exitPointerLock();
    this.input = null;
    if (this.menu.open) this.menu.close();
    if (this.help.open) this.help.close();
    document.exitPointerLock?.();
    element('fatal-reload').focus();
  }

  private open(dialog: HTMLDialogElement): void {
    if (this.isOpen || this.isCovered() || !this.input) return;
    this.input.menu = true;
    dialog.showModal();
    // The browser has scrolled to the last button, which has the focus.
    dialog.scrollTop = 0;
    document.exitPointerLock?.();
  }

  private closed(): void {
    if (this.isOpen || !this.input) return;
    this.input.menu = false;
    this.input.lock();
    // Move the focus, so that Enter opens the chat instead of reopening the menu.
    element('world').focus();
  }

  private bindSound(): void {
    const { settings } = this;
    const volume = element('set-volume') as HTMLInputElement;
    const mute = element('set-mute') as HTMLInputElement;
    volume.value = String(settings.volume);
    mute.checked = settings.isMuted;
    for (const control of [volume, mute])
      control.addEventListener('input', () => {
        settings.volume = volume.valueAsNumber;
        settings.isMuted = mute.checked;
        saveSettings(settings);
      });
  }

  private bindSettings(): void {
    const { settings } = this;
    const sensitivity = element('set-sensitivity') as HTMLInputElement;
    const view = element('set-view') as HTMLSelectElement;
    const quality = element('set-quality') as HTMLSelectElement;
    const drawingHelp = element('set-drawing-help') as HTMLSelectElement;
    const invert = element('set-invert') as HTMLInputElement;
    view.append(
      new Option('Based on quality', '0'),
      ...VIEW_DISTANCES.map((d) => new Option(`${d * 16} blocks`, String(d))),
    );
    sensitivity.value = String(settings.sensitivity);
    view.value = String(settings.viewDistance);
    quality.value = settings.quality;
    drawingHelp.value = settings.drawingHelp;
    invert.checked = settings.invertY;
    for (const control of [sensitivity, view, quality, drawingHelp, invert]) {
      control.addEventListener('input', () => {
        settings.sensitivity = Number(sensitivity.value);
        settings.viewDistance = Number(view.value);
        settings.quality = LEVELS.find((l) => l.name === quality.value)?.name ?? 'auto';
        settings.drawingHelp = parseDrawingHelp(drawingHelp.value);
        settings.invertY = invert.checked;
        saveSettings(settings);
        this.onSettings();
      });
    }
  }
}
