import { importScript } from '../edge/http';
import { fetchAsOperator } from './key';
import { formatLabel, labelledValues } from './model';
import { showValues } from './table';
import type { WorldReport } from './types';

/** What a module's `/modules/NAME/panel.js` exports as `render`. Called once a second, with the same element. */
type Render = (element: HTMLElement, report: unknown, world: WorldReport) => void;

const renderValues: Render = (element, report) => showValues(element, labelledValues(report));
const panels = new Map<string, Panel>();

/** Shows one card for each module's report. */
export function showModules(world: WorldReport): void {
  for (const name of Object.keys(world.modules)) if (!panels.has(name)) panels.set(name, new Panel(name));
  for (const panel of panels.values()) void panel.show(world);
}

class Panel {
  readonly #name: string;
  readonly #card = document.createElement('section');
  readonly #element = document.createElement('div');
  #render: Promise<Render>;

  constructor(name: string) {
    this.#name = name;
    this.#render = load(name);
    const title = document.createElement('h2');
    title.textContent = this.#card.ariaLabel = formatLabel(name);
    this.#card.className = 'card wide module';
    this.#card.dataset['module'] = name;
    this.#card.append(title, this.#element);
    document.getElementById('modules')!.append(this.#card);
  }

  async show(world: WorldReport): Promise<void> {
    const report = world.modules[this.#name];
    this.#card.hidden = report === undefined;
    if (report === undefined) return;
    try {
      (await this.#render)(this.#element, report, world);
    } catch (error) {
      console.error(`The panel of the module '${this.#name}' failed. Its report is shown as a list.`, error);
      this.#render = Promise.resolve(renderValues);
      this.#element.replaceChildren();
      renderValues(this.#element, report, world);
    }
  }
}

async function load(name: string): Promise<Render> {
  const names = (await (await fetchAsOperator('/api/panels')).json()) as string[];
  if (!names.includes(name)) return renderValues;
  const script = new URL(`modules/${encodeURIComponent(name)}/panel.js`, location.href).href;
  return (await importScript<{ render: Render }>(script)).render;
}
