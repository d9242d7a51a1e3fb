import './lend.css';
import { showBrand } from '@web/src/ui/brand';
import { toBase64Url, toHex } from '@web/src/interop/bytes';
import { clockTicker } from '@web/src/interop/clock';
import { cryptoPublicKey, cryptoStart } from '@web/src/interop/crypto';
import { messageOf } from '@web/src/interop/errors';
import { sessionAddress } from '@web/src/interop/session';
import { storeOnDegraded } from '@web/src/interop/store';
import { formatDuration } from '@web/src/ui/format';
import { text } from '@web/src/ui/table';
import { EarningsCard, showWanted } from './earnings';
import { IdleDetection } from './idle';
import { Kernels } from './kernels';
import { Lender } from './lender';
import { Link, type SocketPort } from './link';
import { RunnerPool } from './pool';
import { verifyReceipt } from './receipts';
import { startRunner } from './runner';
import { loadSettings, saveSettings } from './settings';
import { element, showCores, showKernels, showTasks, showTiles } from './view';

/** The interval at which tables are redrawn. Drawing takes time from the tasks. */
const SHOW_EVERY_MS = 500;
/** After this long without a task, the state changes from "Computing" to "Ready". */
const IDLE_MS = 2500;

const coresMax = Math.min(64, Math.max(1, navigator.hardwareConcurrency || 1));
const settings = loadSettings(coresMax);
// All tabs of this browser are one helper, so that its trust accumulates. `?identity=NAME` selects another.
const identity = new URLSearchParams(location.search).get('identity')?.slice(0, 64) || 'lend';
const idle = new IdleDetection();
const pool = new RunnerPool(startRunner);
const link = new Link(() => new WebSocket(sessionAddress('/work').replace(/^http/, 'ws')) as unknown as SocketPort);
const lender = new Lender(link, pool, new Kernels(), verifyReceipt);
const earnings = new EarningsCard();
let stopTicker: (() => void) | null = null;
let release: () => void = () => {};
let isPausedByUser = false;
/** Whether the next click on the start button takes the lock from another tab. */
let steal = false;
let shownAtMs = 0;
let busyAtMs = 0;
/** Workers that had a task since they were last shown. */
const worked = new Set<number>();

showSettings();
text(
  'start-note',
  `${settings.cores} of ${coresMax} cores at ${Math.round(settings.share * 100)} %. You can change this later.`,
);
storeOnDegraded(
  () => (lender.notice = 'This browser stores nothing for this page, so earned trust is lost when the tab closes.'),
);
let game = 'Game';
void showBrand().then(({ name }) => (game = name));
showWanted().catch(() => {});
element('start').addEventListener('click', () => void start());
element('pause').addEventListener('click', () => {
  isPausedByUser = !isPausedByUser;
  tick();
});
element('stop').addEventListener('click', stop);
element('retry').addEventListener('click', () => link.retryNow());
element('save').addEventListener('click', saveReceipts);
addEventListener('pagehide', () => lender.leave());

async function start(): Promise<void> {
  const button = element<HTMLButtonElement>('start');
  button.disabled = true;
  text('ask-problem', '');
  try {
    if (!(await acquireLock())) {
      steal = true;
      text('ask-problem', 'Another tab is already lending. Press the button again to lend from this one.');
      return;
    }
    await cryptoStart(`?identity=${encodeURIComponent(identity)}`);
  } catch (error) {
    text('ask-problem', messageOf(error));
    return;
  } finally {
    button.disabled = false;
  }
  element('ask').hidden = true;
  element('work').hidden = false;
  isPausedByUser = false;
  lender.set(settings.cores, settings.share);
  void idle.watchUse(settings.pauseInUse);
  link.start(navigator.userAgent.includes('Mobile') ? 'phone' : 'tab', coresMax);
  stopTicker ??= clockTicker(tick);
  element('pause').focus();
}

function stop(): void {
  lender.leave();
  link.stop();
  lender.set(0, settings.share);
  stopTicker?.();
  stopTicker = null;
  release();
  void idle.watchUse(false);
  element('work').hidden = true;
  element('ask').hidden = false;
  document.documentElement.dataset['state'] = 'ask';
  text('status', 'Not lending');
  document.title = `Lend · ${game}`;
  element('start').focus();
}

/** Only one tab may lend for an identity. Resolves to false if another one has the lock. */
function acquireLock(): Promise<boolean> {
  if (!navigator.locks) return Promise.resolve(true);
  return new Promise((resolve) => {
    const options = steal ? { steal: true } : { ifAvailable: true };
    steal = false;
    navigator.locks
      .request(`egregore.lend.${identity}`, options, (lock) => {
        resolve(lock !== null);
        return lock ? new Promise<void>((done) => (release = done)) : undefined;
      })
      .catch(() => {
        stop();
        text('ask-problem', 'Another tab is lending now.');
      });
  });
}

function tick(): void {
  const nowMs = performance.now();
  link.tick();
  lender.tick(pauseReason(nowMs) !== '');
  const states = pool.states();
  states.forEach((state, i) => state === 'busy' && worked.add(i));
  if (states.includes('busy')) idle.frames.worked();
  if (lender.running > 0 || worked.size > 0) busyAtMs = nowMs;
  showState(nowMs);
  earnings.count(lender.ledger);
  if (document.hidden || nowMs - shownAtMs < SHOW_EVERY_MS) return;
  shownAtMs = nowMs;
  showCores(states.map((state, i) => (worked.has(i) ? 'busy' : state)));
  worked.clear();
  showTiles(lender.ledger, link.rttMs);
  showKernels(lender.ledger);
  showTasks(lender.ledger, nowMs);
  showHardware();
  earnings.show();
}

function showState(nowMs: number): void {
  const [state, word, detail] = stateOf(nowMs);
  document.documentElement.dataset['state'] = state;
  text('state-word', word);
  text('state-why', detail);
  text('status', word);
  const waiting = link.state === 'waiting' || link.state === 'refused';
  element('retry').hidden = !waiting;
  text('state-countdown', waiting ? `Trying again in ${formatDuration(link.retryInS)}.` : '');
  text('pause', isPausedByUser ? 'Resume' : 'Pause');
  element('pause').setAttribute('aria-pressed', String(isPausedByUser));
  element('notice').hidden = lender.notice === '';
  text('notice', lender.notice);
  document.title = `${word} · Lend · ${game}`;
}

function stateOf(nowMs: number): [state: string, word: string, detail: string] {
  switch (link.state) {
    case 'waiting':
      return ['away', 'Disconnected', `${sentence(link.text)} This page reconnects automatically.`];
    case 'refused':
      return ['refused', 'Refused', `${sentence(link.text)} Reloading this page may help.`];
    case 'online':
      break;
    default:
      return link.text === ''
        ? ['connecting', 'Connecting…', '']
        : ['away', 'Disconnected', `${sentence(link.text)} Trying again now.`];
  }
  const pause = banText(nowMs) || pauseReason(nowMs);
  if (pause) return ['paused', 'Paused', pause];
  if (nowMs - busyAtMs < IDLE_MS && busyAtMs > 0)
    return [
      'computing',
      'Computing',
      (settings.cores === 1 ? 'One core at' : `${settings.cores} cores, each at`) +
        ` ${Math.round(settings.share * 100)} % of its time.`,
    ];
  return ['ready', 'Ready', 'Waiting for tasks.'];
}

function pauseReason(nowMs: number): string {
  return isPausedByUser ? 'You paused it.' : idle.pauseReason(settings, nowMs);
}

function banText(nowMs: number): string {
  const seconds = Math.ceil(lender.ledger.bannedMs(nowMs) / 1000);
  const reason = sentence(lender.ledger.standing?.reason ?? '');
  return seconds > 0 ? `The server has banned this helper. ${reason} It resumes in ${formatDuration(seconds)}.` : '';
}

const sentence = (words: string) =>
  words === '' ? '' : `${words[0]!.toUpperCase()}${words.slice(1)}${/[.!?]$/.test(words) ? '' : '.'}`;

function showSettings(): void {
  const cores = element<HTMLInputElement>('cores-range');
  const share = element<HTMLInputElement>('share-range');
  cores.max = String(coresMax);
  cores.value = String(settings.cores);
  cores.disabled = coresMax === 1;
  share.value = String(Math.round(settings.share * 100));
  const label = () => {
    text('cores-out', `${settings.cores} of ${coresMax}`);
    text('share-out', `${Math.round(settings.share * 100)} %`);
  };
  label();
  const changed = () => {
    label();
    saveSettings(settings);
    if (link.state !== 'off') lender.set(settings.cores, settings.share);
  };
  cores.addEventListener('input', () => {
    settings.cores = Number(cores.value);
    changed();
  });
  share.addEventListener('input', () => {
    settings.share = Number(share.value) / 100;
    changed();
  });
  const boxes = {
    'pause-battery': 'pauseOnBattery',
    'pause-hidden': 'pauseHidden',
    'pause-use': 'pauseInUse',
  } as const;
  for (const [id, name] of Object.entries(boxes)) {
    const box = element<HTMLInputElement>(id);
    box.checked = settings[name];
    box.addEventListener('change', () => {
      settings[name] = box.checked;
      if (name === 'pauseInUse') void idle.watchUse(box.checked);
      changed();
    });
  }
}

function showHardware(): void {
  const power = idle.battery?.charging ? '(plugged in)' : '(on battery now)';
  text('battery-note', idle.battery ? power : '(this browser does not report it)');
  text('use-note', idle.detector ? '(the whole computer)' : '(input and frame rate of this page)');
}

/** Downloads the recent receipts, with the keys that are needed to verify them. */
function saveReceipts(): void {
  const { welcome } = link;
  const receipts = lender.ledger.tasks.flatMap(({ receipt, signed }) =>
    receipt
      ? [
          {
            ...receipt,
            lease: String(receipt.lease),
            kernel: toHex(receipt.kernel),
            fuel: String(receipt.fuel),
            credits: String(receipt.credits),
            time: String(receipt.time),
            signature: toBase64Url(receipt.signature),
            signed,
          },
        ]
      : [],
  );
  const saved = {
    helper: welcome?.peer ?? '',
    helperKey: toBase64Url(cryptoPublicKey()),
    serverKey: welcome ? toBase64Url(welcome.publicKey) : '',
    receipts,
  };
  const anchor = document.createElement('a');
  anchor.href = URL.createObjectURL(new Blob([JSON.stringify(saved, null, 2)], { type: 'application/json' }));
  anchor.download = 'egregore-receipts.json';
  anchor.click();
  setTimeout(() => URL.revokeObjectURL(anchor.href), 10_000);
}
