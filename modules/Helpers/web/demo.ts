import { fetchAsOperator, needsKey } from '@web/src/ui/key';
import { set } from '@web/src/ui/table';
import { sessionAddress, sessionTicketFor } from '@web/src/interop/session';
import { BackgroundHelper } from './background';
import type { Activity, Login } from './background.messages';
import { formatPercent } from './format';
import { MACHINES, RateMeter, throttleOf, type Machine } from './machines';
import type { WorkReport } from './report';
import { Rubble } from './rubble';

const SAMPLE_MS = 500;
/** The chart shows half a minute. */
const SAMPLES = 60;

const element = <T extends Element = HTMLElement>(id: string) => document.getElementById(id) as Element as T;

/** One row of the demonstration: a real helper with its own key, and a slider for the machine's other load. */
class DemoHelper {
  readonly tasks = new RateMeter();
  readonly row: HTMLElement;
  private readonly busyMs = new RateMeter();
  private readonly machine: Machine;
  private readonly helper: BackgroundHelper;
  private readonly slider: HTMLInputElement;

  constructor(machine: Machine) {
    this.machine = machine;
    this.row = element<HTMLTemplateElement>('demo-machine').content.firstElementChild!.cloneNode(true) as HTMLElement;
    set(this.part('name'), machine.name);
    set(this.part('speed'), `${formatPercent(machine.fuelPerMs / MACHINES[0]!.fuelPerMs)} speed`);
    this.slider = this.row.querySelector('input')!;
    this.slider.ariaLabel = `Other load of the ${machine.name}`;
    this.slider.oninput = () => this.applyLoad();
    this.helper = new BackgroundHelper(machine.name, newLogin(), (activity) => this.show(activity));
    this.applyLoad();
  }

  stop(): void {
    this.helper.stop();
    this.row.remove();
  }

  private get otherLoad(): number {
    return this.slider.valueAsNumber / 100;
  }

  private applyLoad(): void {
    this.helper.set(throttleOf(this.machine, this.otherLoad));
    this.part('other').style.width = `${100 * this.otherLoad}%`;
    set(this.part('other-text'), `Other load ${formatPercent(this.otherLoad)}`);
  }

  private show({ state, problem, tasks, busyMs }: Activity): void {
    const nowMs = performance.now();
    this.tasks.add(tasks, nowMs);
    this.busyMs.add(busyMs, nowMs);
    const work = this.busyMs.perSecond / 1_000;
    this.part('work').style.width = `${100 * work}%`;
    Object.assign(this.row.dataset, { state, tasks, load: (this.otherLoad + work).toFixed(2) });
    const { isPaused } = throttleOf(this.machine, this.otherLoad);
    const rate = isPaused ? 'paused' : `${this.tasks.perSecond.toFixed(0)} tasks/s`;
    const text = `${formatPercent(this.otherLoad + work)} busy · ${rate}`;
    set(this.part('text'), problem || (state === 'online' ? text : 'Connecting…'));
  }

  private part(name: string): HTMLElement {
    return this.row.querySelector(`[data-part="${name}"]`)!;
  }
}

/** The console's demonstration of load balancing. Its helpers run in this tab until it is stopped. */
export class Demo {
  private readonly helpers = MACHINES.map((machine) => new DemoHelper(machine));
  private readonly byServer = new RateMeter();
  /** Tasks a second of each helper, and then of the server; the oldest sample first. */
  private readonly samples: number[][] = [];
  private readonly timer = setInterval(() => this.drawChart(), SAMPLE_MS);

  private readonly rubble = new Rubble(element('demo-rubble'));

  constructor() {
    element('demo-machines').append(...this.helpers.map(({ row }) => row));
    element('demo-blast').onclick = () => void blast(this.rubble);
  }

  /** Takes the helpers' names, and the server's count of the tasks that it computed itself. */
  update({ helpers, stats }: WorkReport): void {
    this.rubble.names = new Map(helpers.map(({ peer, name }) => [peer, name]));
    this.byServer.add(stats.byServer, performance.now());
    set(element('demo-server'), `${this.byServer.perSecond.toFixed(0)} tasks/s`);
  }

  stop(): void {
    clearInterval(this.timer);
    for (const helper of this.helpers) helper.stop();
  }

  private drawChart(): void {
    // The helpers go on while the console shows another page.
    if (!element('demo-chart')) return;
    const { samples } = this;
    samples.push([...this.helpers.map(({ tasks }) => tasks.perSecond), this.byServer.perSecond]);
    if (samples.length > SAMPLES) samples.shift();
    const sum = (rates: number[]) => rates.reduce((total, rate) => total + rate, 0);
    const most = Math.max(10, ...samples.map(sum));
    const edge = (layers: number) =>
      samples.map((rates, i) => `${SAMPLES - samples.length + i},${1 - sum(rates.slice(0, layers)) / most}`);
    [...element('demo-chart').children].forEach((area, layer) =>
      area.setAttribute('points', [...edge(layer), ...edge(layer + 1).reverse()].join(' ')),
    );
    set(element('demo-scale'), `Tasks per second in the last 30 s; the scale ends at ${most.toFixed(0)}`);
  }
}

async function blast(rubble: Rubble): Promise<void> {
  const button = element<HTMLButtonElement>('demo-blast');
  const note = element('demo-note');
  button.disabled = true;
  set(note, 'Each pile has the colour of the machine that has computed its frame. Move the sliders.');
  const ended = fetchAsOperator('/api/demo/blast', {}).catch(() => null);
  void rubble.follow(ended);
  const response = await ended;
  const body = ((await response?.json().catch(() => null)) ?? {}) as Record<string, number | string | undefined>;
  button.disabled = false;
  if (needsKey(response)) set(note, 'A blast needs an API key with the role publisher.');
  else if (!response?.ok) set(note, `No blast: ${body['detail'] ?? 'the server does not answer'}.`);
  else set(note, `${body['byHelpers']} tasks by helpers, ${body['byServer']} by the server, ${body['failed']} failed.`);
}

/** Logs in with a key that lasts as long as the helper, so that the server rates each helper separately. */
function newLogin(): () => Promise<Login> {
  const keys = crypto.subtle.generateKey({ name: 'ECDSA', namedCurve: 'P-256' }, false, ['sign']);
  return async () => {
    const { publicKey, privateKey } = await keys;
    const sign = async (bytes: Uint8Array<ArrayBuffer>) =>
      new Uint8Array(await crypto.subtle.sign({ name: 'ECDSA', hash: 'SHA-256' }, privateKey, bytes));
    const raw = new Uint8Array(await crypto.subtle.exportKey('raw', publicKey));
    return { ticket: await sessionTicketFor(raw, sign), server: sessionAddress('') };
  };
}
