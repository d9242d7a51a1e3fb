import type { Helping } from '@web/npm/api';
import type { Device } from '@web/src/interop/device';
import { BackgroundHelper } from './background';
import { readConditions, type DeviceNavigator } from './conditions';
import { ANSWER_KEY, PlayerHelper } from './consent';
import { showControl } from './control';

const UPDATE_MS = 250;

/** The script `/modules/helpers.js`, which `helping()` of the page's client loads. */
export async function connect(device: Device): Promise<Helping> {
  const helper: PlayerHelper = new PlayerHelper({
    conditions: await readConditions(navigator as DeviceNavigator, matchMedia('(pointer: coarse)').matches),
    isHidden: () => document.hidden,
    holdLock: tabLock('egregore.help', () => helper.update()),
    storage: {
      getItem: (key) => localStorage.getItem(key),
      setItem: (key, value) => localStorage.setItem(key, value),
    },
    start: (onActivity) => new BackgroundHelper('player', device.logIn, onActivity),
    now: () => performance.now(),
  });
  addEventListener('storage', ({ key }) => key === ANSWER_KEY && helper.loadAnswer());
  document.addEventListener('visibilitychange', () => {
    helper.frames.skip();
    helper.update();
  });
  watchWhileAgreed(helper);
  return Object.assign(helper, {
    showControl: (parent?: Element, options?: { open?: boolean }) => showControl(helper, parent, options?.open),
  });
}

/** A page whose player has not agreed runs no timer and no frame callback. */
function watchWhileAgreed(helper: PlayerHelper): void {
  let timer: ReturnType<typeof setInterval> | undefined;
  let request = 0;
  const onFrame = (nowMs: number) => {
    helper.frames.frame(nowMs);
    request = requestAnimationFrame(onFrame);
  };
  const syncState = () => {
    if (helper.isAgreed === (timer !== undefined)) return;
    clearInterval(timer);
    cancelAnimationFrame(request);
    helper.frames.skip();
    timer = helper.isAgreed ? setInterval(() => helper.update(), UPDATE_MS) : undefined;
    if (helper.isAgreed) request = requestAnimationFrame(onFrame);
  };
  helper.onChange(syncState);
  syncState();
}

/** Only one tab of a browser helps, so that the player's share holds for all of them together. */
function tabLock(name: string, onGranted: () => void): (isWanted: boolean) => boolean {
  let lockRequest: AbortController | null = null;
  let isHeld = false;
  return (isWanted) => {
    if (!isWanted) {
      lockRequest?.abort();
      [lockRequest, isHeld] = [null, false];
    } else if (!lockRequest) {
      const { signal } = (lockRequest = new AbortController());
      const hold = () => {
        if (signal.aborted) return undefined;
        const released = new Promise((resolve) => signal.addEventListener('abort', resolve));
        isHeld = true;
        onGranted();
        return released;
      };
      // A sandboxed frame has no locks, and helps without one.
      Promise.resolve()
        .then(() => navigator.locks.request(name, { signal }, hold))
        .catch(hold);
    }
    return isHeld;
  };
}
