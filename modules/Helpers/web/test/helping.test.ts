import { describe, expect, it } from 'vitest';
import type { Activity, Throttle } from '../background.messages';
import { TimeBudget } from '../budget';
import { readConditions } from '../conditions';
import { PlayerHelper } from '../consent';
import { LOAD_MAX, MACHINES, RateMeter, throttleOf } from '../machines';
import { restAfter } from '../pool';

const IDLE: Activity = { state: 'online', problem: '', hasWorked: false, tasks: 0, work: {}, busyMs: 0, credits: 0 };

/** A page on a virtual clock, whose helper has tasks whenever it is allowed to run. */
class Page {
  readonly conditions = { reportsPower: true, isOnBattery: false, isMetered: false };
  readonly stored: Map<string, string>;
  readonly helper: PlayerHelper;
  isHidden = false;
  hasLock = true;
  /** Null while no worker exists. */
  throttle: Throttle | null = null;
  report: (activity: Activity) => void = () => {};
  nowMs = 0;
  private tasks = 0;

  constructor(stored = new Map<string, string>(), reportsPower = true) {
    this.stored = stored;
    this.conditions.reportsPower = reportsPower;
    this.helper = new PlayerHelper({
      conditions: this.conditions,
      isHidden: () => this.isHidden,
      holdLock: (isWanted) => isWanted && this.hasLock,
      storage: { getItem: (key) => stored.get(key) ?? null, setItem: (key, value) => void stored.set(key, value) },
      start: (report) => {
        [this.report, this.tasks] = [report, 0];
        return { set: (throttle) => (this.throttle = throttle), host() {}, stop: () => (this.throttle = null) };
      },
      now: () => this.nowMs,
    });
  }

  get isWorking(): boolean {
    return this.throttle?.isPaused === false;
  }

  /** Returns the seconds in which the helper was working. */
  play(seconds: number, idleFps = 60, workingFps = idleFps): number {
    let workedMs = 0;
    for (const endMs = this.nowMs + seconds * 1_000; this.nowMs < endMs;) {
      const frameMs = 1_000 / (this.isWorking ? workingFps : idleFps);
      this.nowMs += frameMs;
      this.helper.frames.frame(this.nowMs);
      if (this.isWorking) {
        workedMs += frameMs;
        this.report({ ...IDLE, hasWorked: true, tasks: ++this.tasks });
      }
      this.helper.update();
    }
    return workedMs / 1_000;
  }
}

describe('a player who helps', () => {
  it('computes nothing before agreeing, and stops at once when declining', () => {
    const page = new Page();
    expect([page.play(5), page.helper.status, page.helper.mayWork]).toEqual([0, 'unasked', false]);
    page.helper.agree(0.5);
    page.play(2);
    expect([page.helper.status, page.helper.mayWork, page.throttle?.share]).toEqual(['computing', true, 0.5]);
    page.helper.decline();
    expect([page.helper.status, page.helper.mayWork, page.throttle]).toEqual(['declined', false, null]);
  });

  it.each([
    ['battery', (page: Page, on: boolean) => (page.conditions.isOnBattery = on)],
    ['metered', (page: Page, on: boolean) => (page.conditions.isMetered = on)],
    ['hidden', (page: Page, on: boolean) => (page.isHidden = on)],
    ['other-tab', (page: Page, on: boolean) => (page.hasLock = !on)],
  ])('has no worker and no connection during the pause %s, and keeps its count', (pause, set) => {
    const page = new Page();
    page.helper.agree();
    page.play(3);
    const { tasks } = page.helper;
    set(page, true);
    page.helper.update();
    expect([page.play(3), page.throttle, page.helper.pause, page.helper.mayWork]).toEqual([0, null, pause, false]);
    set(page, false);
    page.play(1);
    expect(page.helper.tasks).toBeGreaterThan(tasks);
  });

  it('backs off from work that costs frames, and continues work that does not', () => {
    const page = new Page();
    page.helper.agree();
    expect(page.play(300, 60, 50)).toBeLessThan(10);
    expect(page.helper.pause).toBe('frames');
    page.play(160);
    expect(page.play(60, 60, 59)).toBeGreaterThan(59);
  });

  it.each([
    [2, 0.99],
    [3, 0.7],
    [6, 0.8],
  ])('is not blamed for the frames that blasts of %d s cost', (seconds, shareMin) => {
    const page = new Page();
    page.helper.agree();
    let worked = 0;
    for (let blast = 0; blast < 10; blast++) {
      page.play(8);
      worked += page.play(seconds, 40);
    }
    expect(worked / (10 * seconds)).toBeGreaterThan(shareMin);
  });

  it('stops within a second if work makes the game slow, and backs off', () => {
    const page = new Page();
    page.helper.agree();
    expect(page.play(3, 60, 20)).toBeLessThan(1.1);
    expect(page.play(300, 60, 20)).toBeLessThan(10);
  });

  it('sees what it computes now, and the totals of all its connections', () => {
    const page = new Page();
    page.helper.agree();
    page.play(2);
    page.report({ ...IDLE, hasWorked: true, work: { physics: 5, minds: 1 } });
    expect(page.helper.text).toBe('Computing physics, NPC thoughts');
    page.helper.decline();
    page.play(3);
    page.helper.agree();
    for (const minds of [1, 2]) page.report({ ...IDLE, hasWorked: true, work: { minds } });
    expect([page.helper.text, page.helper.work]).toEqual(['Computing NPC thoughts', { physics: 5, minds: 3 }]);
  });

  it('works in bursts, and keeps to its share on average', () => {
    const budget = Object.assign(new TimeBudget(), { share: 0.25 });
    let busyMs = 0;
    for (let ms = 0; ms < 100_000; ms += 50) {
      if (ms === 3_000) expect(busyMs).toBe(3_000);
      if (budget.allows(busyMs, 3_600_000 + ms)) busyMs += 50;
    }
    expect(busyMs).toBeGreaterThan(25_000);
    expect(busyMs).toBeLessThanOrEqual(27_550);
  });

  it('does not start in a game that is slow already, and learns a new frame rate of the game', () => {
    const page = new Page();
    page.helper.agree();
    expect([page.play(10, 20), page.throttle]).toEqual([0, null]);
    page.play(10, 144);
    expect(page.play(60, 90)).toBeGreaterThan(45);
  });

  it('is remembered, unless the browser does not report its battery', () => {
    const first = new Page();
    first.helper.agree(0.4);
    expect(new Page(first.stored).play(3)).toBeGreaterThan(0);
    const blind = new Page(first.stored, false);
    expect([blind.play(3), blind.helper.status, blind.helper.share]).toEqual([0, 'unasked', 0.4]);
    first.helper.decline();
    expect(new Page(first.stored, false).helper.status).toBe('declined');
    expect(new Page(new Map([['egregore.help', '{"agreed":1,"share":9']])).helper.status).toBe('unasked');
  });

  it('shows why the server refuses, and rejects a share out of range', () => {
    const page = new Page();
    expect(() => page.helper.agree(25)).toThrow('from 0.1 to 1');
    page.helper.agree();
    page.play(2);
    page.report({ ...IDLE, state: 'refused', problem: 'no room for more helpers' });
    expect([page.helper.pause, page.helper.text]).toEqual(['server', 'Paused: no room for more helpers']);
  });
});

describe('the device', () => {
  it('counts as on battery if it is a handheld without a battery status', async () => {
    const battery = { charging: true };
    const conditions = await readConditions({ getBattery: async () => battery }, true);
    expect([conditions.reportsPower, conditions.isOnBattery]).toEqual([true, false]);
    battery.charging = false;
    expect(conditions.isOnBattery).toBe(true);
    const forbidden = { getBattery: () => Promise.reject(new Error('policy')) };
    expect(await readConditions(forbidden, true)).toMatchObject({ reportsPower: false, isOnBattery: true });
    expect(await readConditions({}, false)).toMatchObject({ reportsPower: false, isOnBattery: false });
  });

  it.each([
    [{ type: 'cellular' }, true],
    [{ type: 'wifi', saveData: true }, true],
    [{ type: 'wifi' }, false],
  ])('with the connection %o is metered: %s', async (connection, isMetered) => {
    expect((await readConditions({ connection }, false)).isMetered).toBe(isMetered);
  });
});

describe("the console's machines", () => {
  it('stay below their limit with any other load, also with a task always waiting', () => {
    for (let percent = 0; percent <= 90; percent += 5) {
      const { share, isPaused } = throttleOf(MACHINES[3]!, percent / 100);
      const busy = new RateMeter();
      for (let [nowMs, busyMs] = [0, 0]; !isPaused && nowMs < 10_000;) {
        nowMs += 20 + restAfter(20, share);
        busy.add((busyMs += 20), nowMs);
      }
      expect(percent / 100 + busy.perSecond / 1_000).toBeLessThan(LOAD_MAX + 0.01);
      expect(busy.perSecond > 0).toBe(percent <= 80);
    }
  });
});
