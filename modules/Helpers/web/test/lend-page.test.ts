import type { Browser, Page } from 'playwright-core';
import { createServer, type ViteDevServer } from 'vite';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { launch } from '@web/dev/browser';
import { FakeCoordinator } from './fake-coordinator';
import { Fault } from '../wire';

// Tests `/lend` in a real browser, against a fake coordinator that uses the real protocol. Workers, kernels and
// signatures are real.
let server: ViteDevServer;
let browser: Browser;
let address: string;
const errors: string[] = [];
const TIMEOUT = { timeout: 150_000 };

beforeAll(async () => {
  server = await createServer({
    configFile: new URL('../../../../web/dev/vite.config.ts', import.meta.url).pathname,
    root: new URL('..', import.meta.url).pathname,
    server: { port: 0, host: '127.0.0.1', hmr: false, watch: null },
    logLevel: 'error',
  });
  await server.listen();
  const bound = server.httpServer!.address();
  address = typeof bound === 'object' && bound ? `http://127.0.0.1:${bound.port}` : '';
  browser = await launch();
}, 120_000);

afterAll(async () => {
  await browser?.close();
  await server?.close();
});

async function open(coordinator: FakeCoordinator, more: object = {}): Promise<Page> {
  const context = await browser.newContext({ viewport: { width: 1200, height: 900 }, ...more });
  const page = await context.newPage();
  page.setDefaultTimeout(60_000);
  page.on('pageerror', (error) => errors.push(error.message));
  await coordinator.attach(page);
  await page.goto(`${address}/lend.html`);
  return page;
}

async function until(condition: () => boolean): Promise<void> {
  await expect.poll(condition, { timeout: 60_000, interval: 20 }).toBe(true);
}

const shows = (page: Page, id: string, text: string) =>
  page.waitForFunction(([at, wanted]) => document.getElementById(at!)!.textContent === wanted, [id, text]);
const expectText = (page: Page, id: string, text: string) =>
  page.waitForFunction(([at, wanted]) => document.getElementById(at!)!.textContent!.includes(wanted!), [id, text]);
const word = (page: Page, text: string) => shows(page, 'state-word', text);
const sum = new Uint8Array([0, 4, 5]);

describe('the lending page', () => {
  it(
    'asks for consent, computes, shows the verdict and a validly signed receipt, and marks a forged one',
    TIMEOUT,
    async () => {
      const coordinator = new FakeCoordinator();
      const page = await open(coordinator);
      await page.waitForFunction(() => document.getElementById('start-note')!.textContent !== '');
      expect(coordinator.hellos).toBe(0);
      await page.focus('#start');
      await page.keyboard.press('Enter');
      await until(() => coordinator.parked > 0);
      await word(page, 'Ready');
      coordinator.assign(7n, sum);
      await until(() => coordinator.results.length === 1);
      expect([...coordinator.results[0]!.output]).toEqual([9, 0, 0, 0]);
      await coordinator.receipt(7n, 1, coordinator.results[0]!.fuel, 250n);
      coordinator.standing({
        balance: 1_250_000n,
        kernels: [
          {
            kernel: coordinator.kernel,
            name: '<b>probe</b>',
            trust: 940,
            accepted: 12,
            late: 0,
            wrong: 1,
            sampled: 82,
          },
        ],
      });
      await page.waitForFunction(
        () => document.querySelector('#tasks tbody td.good:last-child')?.textContent === 'signed ✓',
      );
      // The reputation arrives in a separate message after the receipt, and all of its values are shown together.
      await shows(page, 'credits', '1.25');
      expect(await page.locator('#tasks tbody tr').first().locator('td').allTextContents()).toEqual(
        expect.arrayContaining(['<b>probe</b>', 'accepted', '0.000250', 'signed ✓']),
      );
      expect(await page.locator('#kernels tbody tr').first().locator('td').allTextContents()).toEqual([
        '<b>probe</b>',
        '94 %',
        '8.2 %',
        '12',
        '0',
        '1',
      ]);
      await coordinator.receipt(7n, 1, 1n, 9_000_000n, '', true);
      await page.waitForFunction(
        () => document.querySelector('#tasks tbody td.bad:last-child')?.textContent === 'forged ✗',
      );
      await expectText(page, 'notice', 'not that of the server');
      expect(await page.textContent('#credits-note')).toBe('0.000250 on this visit');
      const saved = page.waitForEvent('download');
      await page.click('#save');
      expect((await saved).suggestedFilename()).toBe('egregore-receipts.json');
      await page.context().close();
    },
  );

  it('terminates the worker of an overdue task, and continues', TIMEOUT, async () => {
    const coordinator = new FakeCoordinator();
    const page = await open(coordinator);
    await page.click('#start');
    await until(() => coordinator.parked > 0);
    coordinator.assign(1n, sum, { runMs: 60_000 });
    await until(() => coordinator.results.length === 1);
    await until(() => coordinator.parked > 0);
    coordinator.assign(2n, new Uint8Array([1]), { runMs: 300, fuel: 1n << 62n });
    await until(() => coordinator.failures.length === 1);
    expect(coordinator.failures[0]).toMatchObject({ lease: 2n, code: Fault.TooLate });
    await until(() => coordinator.parked > 0);
    coordinator.assign(3n, sum, { runMs: 60_000 });
    await until(() => coordinator.results.length === 2);
    expect(coordinator.kernelRequests).toBe(1);
    await page.context().close();
  });

  it('explains a pause, withdraws its slots, and stores its settings', TIMEOUT, async () => {
    const coordinator = new FakeCoordinator();
    const page = await open(coordinator);
    await page.click('#start');
    await until(() => coordinator.parked > 0);
    await page.click('#pause');
    await word(page, 'Paused');
    await shows(page, 'state-why', 'You paused it.');
    await until(() => coordinator.paused);
    await page.click('#pause');
    await until(() => coordinator.parked > 0);
    coordinator.standing({ bannedMs: 3_600_000, reason: 'wrong: an invariant is broken' });
    await page.waitForFunction(() =>
      document
        .getElementById('state-why')!
        .textContent!.includes('Wrong: an invariant is broken. It resumes in 59 min'),
    );
    await page.fill('#share-range', '30');
    await page.check('#pause-hidden');
    expect(await page.textContent('#share-out')).toBe('30 %');
    await page.click('#stop');
    expect(await page.isVisible('#ask')).toBe(true);
    await page.reload();
    expect(await page.inputValue('#share-range')).toBe('30');
    expect(await page.isChecked('#pause-hidden')).toBe(true);
    await page.context().close();
  });

  it('reconnects after an outage, and shows a refusal with its reason', TIMEOUT, async () => {
    const coordinator = new FakeCoordinator();
    const page = await open(coordinator);
    await page.click('#start');
    await until(() => coordinator.parked > 0);
    coordinator.away = true;
    coordinator.cut();
    await word(page, 'Disconnected');
    await page.waitForFunction(() =>
      document.getElementById('state-countdown')!.textContent!.startsWith('Trying again in'),
    );
    coordinator.refusal = 'banned for 60 minutes';
    coordinator.away = false;
    await page.dispatchEvent('#retry', 'click');
    await word(page, 'Refused');
    await expectText(page, 'state-why', 'Forbidden: banned for 60 minutes.');
    coordinator.refusal = '';
    // The page may be retrying automatically right now, which hides the button.
    await page.dispatchEvent('#retry', 'click');
    await word(page, 'Ready');
    await page.context().close();
  });

  it('lends from one tab of a browser, and lets another take over', TIMEOUT, async () => {
    const first = new FakeCoordinator();
    const page = await open(first);
    await page.click('#start');
    await until(() => first.parked > 0);
    const second = new FakeCoordinator();
    const other = await page.context().newPage();
    await second.attach(other);
    await other.goto(`${address}/lend.html`);
    await other.click('#start');
    await other.waitForFunction(() => document.getElementById('ask-problem')!.textContent!.includes('already lending'));
    await other.click('#start');
    await until(() => second.parked > 0);
    await page.waitForFunction(
      () => document.getElementById('ask-problem')!.textContent === 'Another tab is lending now.',
    );
    await page.context().close();
  });

  it('fits a phone, in the dark, without motion', TIMEOUT, async () => {
    const coordinator = new FakeCoordinator();
    const page = await open(coordinator, {
      viewport: { width: 390, height: 800 },
      colorScheme: 'dark',
      reducedMotion: 'reduce',
    });
    await page.click('#start');
    await word(page, 'Ready');
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(390);
    expect(await page.evaluate(() => getComputedStyle(document.body).backgroundColor)).toBe('oklch(0.18 0.02 255)');
    await page.context().close();
  });
});

it('throws no error in the page', () => {
  expect(errors).toEqual([]);
});
