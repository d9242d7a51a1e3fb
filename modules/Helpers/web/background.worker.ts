import { send as sendRequest } from '@web/src/interop/http';
import { Refused } from '@web/src/interop/session';
import type { FromBackground, LoginAnswer, Throttle, ToBackground } from './background.messages';
import type { HostedRun } from './hosted';
import { Kernels } from './kernels';
import { TimeBudget } from './budget';
import { Lender } from './lender';
import { Link, type SocketPort } from './link';
import { RunnerPool } from './pool';
import { verifyReceipt } from './receipts';
import { startRunner } from './runner';

const TICK_MS = 50;
const REPORT_MS = 500;
/** The tasks that may wait during a burst. The server sends only as many as can be finished in time. */
const QUEUED_MAX = 32;

// The page decides when to pause, because only it sees the battery and its own frames.
let isPaused = true;
let server = '';
let attempts = 0;
let answerLogin: (answer: LoginAnswer) => void = () => {};
let lastPageTask = 0;
let hasWorked = false;
let reportedAtMs = 0;
let reportedBusyMs = 0;

const pageTasks = new Map<number, (run: HostedRun | null) => void>();
const pool = new RunnerPool(startRunner);
const link = new Link(() => new WebSocket(`${server}/work`.replace(/^http/, 'ws')) as unknown as SocketPort, logIn);
const kernels = new Kernels((path, options) => sendRequest(server + path, options));
const budget = new TimeBudget();
const lender = new Lender(link, pool, kernels, verifyReceipt);

self.onmessage = ({ data }: MessageEvent<ToBackground>) => {
  if ('name' in data) link.start(data.name, 1);
  else if ('throttle' in data) setThrottle(data.throttle);
  else if ('hosts' in data) lender.host({ hash: data.hosts, run: runInPage });
  else if ('ran' in data) pageTasks.get(data.task)?.(data.ran);
  else if (data.attempt === attempts) answerLogin(data);
};
setInterval(tick, TICK_MS);

async function logIn(): Promise<string> {
  const answer = await new Promise<LoginAnswer>((resolve) => {
    answerLogin = resolve;
    send({ attempt: ++attempts });
  });
  if ('refusal' in answer)
    throw answer.refusal ? new Refused(answer.refusal.code, answer.refusal.text) : new Error('no answer');
  server = answer.login.server;
  return answer.login.ticket;
}

function runInPage(input: Uint8Array, timeMs: number): Promise<HostedRun | null> {
  const task = ++lastPageTask;
  send({ task, input, timeMs });
  return new Promise<HostedRun | null>((resolve) => pageTasks.set(task, resolve)).finally(() => pageTasks.delete(task));
}

function setThrottle(throttle: Throttle): void {
  isPaused = throttle.isPaused;
  pool.fuelPerMs = throttle.fuelPerMs;
  budget.share = throttle.share;
  tick();
  if (throttle.isSteady) lender.set(1, throttle.share);
  else lender.set(1, 1, QUEUED_MAX);
  if (isPaused) lender.leave();
}

function tick(): void {
  const nowMs = performance.now();
  link.tick();
  const { ledger } = lender;
  lender.tick(!budget.allows(ledger.busyMs, nowMs) || isPaused);
  hasWorked ||= pool.states().some((state) => state !== 'free') || ledger.busyMs > reportedBusyMs;
  if (nowMs - reportedAtMs < REPORT_MS) return;
  const ban = ledger.bannedMs(nowMs) > 0 ? ledger.standing?.reason || 'this helper is banned' : '';
  send({
    activity: {
      state: link.state,
      problem: link.text || ban,
      hasWorked,
      tasks: ledger.done,
      work: ledger.work(),
      busyMs: ledger.busyMs,
      credits: Number(ledger.earned) / 1e6,
    },
  });
  [hasWorked, reportedAtMs, reportedBusyMs] = [false, nowMs, ledger.busyMs];
}

function send(message: FromBackground): void {
  self.postMessage(message);
}
