// A bundle of its own, which /egregore.js loads on request. The two share no state, except through `NetworkSource`.
import type { NetworkMonitor } from '../../npm/api';
import type { NetworkSource } from '../client/monitoring';
import { OVERLAY_OPEN } from '../client/network';
import { tabValue } from '../interop/store';
import { Monitor } from './monitor';
import { Overlay } from './overlay';

export { followConditions, simulate } from './conditions';

/** A world has one monitor, which runs while it has users. */
const monitors = new WeakMap<NetworkSource, { monitor: Monitor; users: Set<object> }>();
const overlays = new WeakMap<NetworkSource, Overlay>();

/** See `World.monitorNetwork`. */
export function monitorNetwork(source: NetworkSource): NetworkMonitor {
  const { monitor, stop } = use(source);
  return { report: () => monitor.report(), ghosts: () => monitor.ghosts(), stop };
}

/** See `World.toggleNetwork`. */
export function toggleNetwork(source: NetworkSource, isShown = !overlays.has(source)): boolean {
  // The frames of one tab share its storage.
  if (window === top) tabValue(OVERLAY_OPEN, isShown ? 'open' : '');
  if (!isShown) overlays.get(source)?.remove();
  else if (!overlays.has(source)) {
    const { monitor, stop } = use(source);
    const onRemoved = () => (overlays.delete(source), stop());
    overlays.set(source, new Overlay(source, monitor, () => toggleNetwork(source, false), onRemoved));
  }
  return isShown;
}

function use(source: NetworkSource): { monitor: Monitor; stop(): void } {
  if (!monitors.has(source)) monitors.set(source, { monitor: new Monitor(source), users: new Set() });
  const { monitor, users } = monitors.get(source)!;
  const user = {
    monitor,
    stop() {
      if (!users.delete(user) || users.size > 0) return;
      monitor.stop();
      monitors.delete(source);
    },
  };
  users.add(user);
  return user;
}
