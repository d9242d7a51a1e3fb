import type { NetworkSource } from '../client/monitoring';
import { button, h } from '../ui/dom';
import { conditions, simulate, type Amount } from './conditions';
import { drawGraph } from './graph';
import { GhostMap } from './map';
import type { Monitor } from './monitor';
import css from './overlay.css?inline';
import { briefOf, linksOf, tilesOf, trafficOf } from './readings';

/** Numbers change at every third sample, so that they can be read. */
const SAMPLES_PER_TEXT = 3;

const SLIDERS: [name: Amount, label: string, unit: string, max: number, step: number][] = [
  ['delay', 'Delay', 'ms', 500, 10],
  ['jitter', 'Jitter', 'ms', 200, 5],
  ['loss', 'Loss', '%', 20, 1],
];

/** The keys that operate the overlay's controls. The game does not see them while one of those has the focus. */
const CONTROL_KEYS = /^(Tab|Enter| |Escape|Home|End|Arrow.*|Page.*)$/;

/** The panel over a game's page. It needs nothing from the page, and the page's styles do not reach it. */
export class Overlay {
  readonly #source: NetworkSource;
  readonly #monitor: Monitor;
  readonly #onRemoved: () => void;
  readonly #listening = new AbortController();
  readonly #stopFrames: () => void;
  readonly #host = document.createElement('egregore-network');
  readonly #brief = h('span', { className: 'brief' });
  readonly #collapse = button('–', () => this.#setCollapsed(!this.#body.hidden), { ariaLabel: 'Details' });
  readonly #tiles = h('dl');
  readonly #graph = h('canvas', { role: 'img', ariaLabel: 'Graph of the last 30 seconds' });
  readonly #traffic = h('table', { className: 'traffic' });
  readonly #showsTotals = h('input', { type: 'checkbox', onchange: () => this.#update() });
  readonly #links = h('table', { className: 'links' });
  readonly #linksTitle = h('span');
  readonly #body = h('div', { className: 'body' });
  readonly #panel = h('section', { className: 'panel', ariaLabel: 'Network' });
  /** Each shows a value that the parent frame may have changed. */
  readonly #sliderUpdates: (() => void)[] = [];
  #samples = 0;

  /** `close` is what the close button does. `onRemoved` is called once, also if the world ends. */
  constructor(source: NetworkSource, monitor: Monitor, close: () => void, onRemoved: () => void) {
    [this.#source, this.#monitor, this.#onRemoved] = [source, monitor, onRemoved];
    const { game, world } = source;
    const section = (title: string | Node, open: boolean, ...content: (Node | false)[]) =>
      h('details', { open, ontoggle: () => this.#update() }, h('summary', {}, title), ...content);
    const isLarge = matchMedia('(min-width: 601px) and (min-height: 601px)').matches;
    const mapCanvas = h('canvas', { role: 'img', ariaLabel: 'Map of drawn and authoritative positions' });
    const legend = game.isDevelopment ? 'Green: you. Yellow: other players. Blue: rows.' : 'It shows only you.';
    const positions = section('Positions', false, mapCanvas, h('p', {}, `Dot: drawn. Ring: on the server. ${legend}`));
    this.#body.append(
      this.#tiles,
      section('Last 30 seconds', isLarge, this.#graph),
      section('Server traffic', true, this.#traffic, h('label', {}, this.#showsTotals, 'Totals since opening')),
      section(this.#linksTitle, isLarge, this.#links),
      positions,
    );
    if (game.isDevelopment)
      this.#body.append(section('Simulate a slow network', false, ...SLIDERS.map((one) => this.#slider(...one))));
    const closeButton = button('×', close, { ariaLabel: 'Close', title: 'Close (F3)' });
    this.#panel.append(h('header', {}, h('h2', {}, 'Network'), this.#brief, this.#collapse, closeButton), this.#body);
    this.#attach();
    this.#setCollapsed(false);

    // In production, a map of other players would be a radar that sees through walls.
    const isShown = (table: string | null, key: unknown) => game.isDevelopment || (!table && key === world.self);
    const map = new GhostMap(mapCanvas, game.flat, world.self);
    this.#stopFrames = world.onFrame(() => {
      if (positions.open && !this.#body.hidden) map.draw(monitor.ghosts().filter((one) => isShown(one.table, one.key)));
    });
    monitor.onSample = () =>
      monitor.isStopped ? this.remove() : this.#update(++this.#samples % SAMPLES_PER_TEXT === 0);
  }

  remove(): void {
    this.#monitor.onSample = () => {};
    this.#stopFrames();
    this.#listening.abort();
    this.#host.remove();
    this.#onRemoved();
  }

  #attach(): void {
    const [panel, root] = [this.#panel, this.#host.attachShadow({ mode: 'open' })];
    // A content security policy may forbid a style element, but not a constructed sheet.
    const sheet = new CSSStyleSheet();
    sheet.replaceSync(css);
    root.adoptedStyleSheets = [sheet];
    root.append(panel);
    // Outside the body, whose layout and transforms belong to the game.
    this.#host.style.setProperty('display', 'contents', 'important');
    document.documentElement.append(this.#host);
    // The top layer is above a canvas in full screen, if the panel enters it last.
    const raise = () => {
      panel.popover = 'manual';
      panel.togglePopover?.(false);
      panel.togglePopover?.(true);
    };
    raise();
    const { signal } = this.#listening;
    document.addEventListener('fullscreenchange', raise, { signal });

    let focusedBefore: Element | null = null;
    const onKey = (event: KeyboardEvent) => {
      if (event.key !== 'F3' || !event.shiftKey) return;
      event.preventDefault();
      if (document.activeElement !== this.#host) focusedBefore = document.activeElement;
      this.#collapse.focus();
    };
    const returnFocus = () => {
      (root.activeElement as HTMLElement | null)?.blur();
      (focusedBefore as HTMLElement | null)?.focus();
    };
    addEventListener('keydown', onKey, { signal });
    panel.onkeydown = (event) => {
      if (CONTROL_KEYS.test(event.key)) event.stopPropagation();
      if (event.key === 'Escape') returnFocus();
    };
    // After a click, the keyboard belongs to the game again.
    panel.onpointerdown = () => document.activeElement === this.#host || (focusedBefore = document.activeElement);
    panel.onclick = ({ detail }) => void (detail > 0 && setTimeout(returnFocus));
    for (const type of ['pointerdown', 'mousedown', 'touchstart', 'touchmove', 'click', 'wheel'])
      panel.addEventListener(type, (event) => event.stopPropagation(), { passive: true });
  }

  #slider(name: Amount, label: string, unit: string, max: number, step: number): HTMLElement {
    const [input, output] = [h('input', { type: 'range', max: `${max}`, step: `${step}` }), h('output')];
    output.ariaHidden = 'true';
    const update = () => {
      input.value = `${conditions[name]}`;
      output.value = input.ariaValueText = `${conditions[name]} ${unit}`;
    };
    input.oninput = () => {
      conditions[name] = Number(input.value);
      this.#source.setTransmit(simulate());
      update();
    };
    this.#sliderUpdates.push(update);
    return h('label', {}, h('span', {}, label), input, output);
  }

  #setCollapsed(isCollapsed: boolean): void {
    this.#body.hidden = isCollapsed;
    this.#panel.classList.toggle('collapsed', isCollapsed);
    Object.assign(this.#collapse, { textContent: isCollapsed ? '+' : '–', ariaExpanded: `${!isCollapsed}` });
    this.#update();
  }

  #update(includesText = true): void {
    const [report, isCollapsed] = [this.#monitor.report(), !!this.#body.hidden];
    drawGraph(this.#graph, this.#monitor.samples, report);
    if (!includesText) return;
    this.#brief.textContent = briefOf(report, isCollapsed);
    if (isCollapsed) return;
    this.#tiles.replaceChildren(...tilesOf(report));
    this.#traffic.replaceChildren(...trafficOf(report, this.#showsTotals.checked ? 'total' : 'perSecond'));
    this.#linksTitle.textContent = `Links to players (${report.links.length})`;
    this.#links.replaceChildren(...(report.links.length > 0 ? linksOf(report) : []));
    for (const update of this.#sliderUpdates) update();
  }
}
