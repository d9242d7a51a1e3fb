// /modules/seats.js: controls for several players on one device. public/modules/seats.d.ts documents them.
import type { localPlayers as LocalPlayers } from '../../public/modules/seats';
import { tabValue } from '../interop/store';

const AXIS_MAX = 127;
const GAMEPAD_DRIFT = 0.25;
/** The standard mapping of the Gamepad API. */
const Button = { A: 0, B: 1, Back: 8, Start: 9 } as const;
/** Left, right, up, down, a and b of each half of the keyboard. Gamepads are named by their index. */
const KEYS: Record<string, string[]> = {
  wasd: ['KeyA', 'KeyD', 'KeyW', 'KeyS', 'Space', 'KeyE'],
  arrows: ['ArrowLeft', 'ArrowRight', 'ArrowUp', 'ArrowDown', 'Enter', 'ShiftRight'],
};
const FORMS = 'input:not([type=checkbox]), select, textarea, [contenteditable], dialog[open]';

const isIn = (event: Event, selector: string) => (event.composedPath()[0] as Element).closest?.(selector);
const gamepads = () => (navigator.getGamepads?.() ?? []).filter((gamepad) => gamepad !== null);

export const localPlayers: typeof LocalPlayers = (world, { onJoin, onError = console.warn, seats = 1 }) => {
  const keys = new Set<string>();
  const heldStarts = new Set<number>();
  const taken = new Map<string, { number?: number; leave?(): void }>();
  const storageKey = `seats/${world.room}`;
  const remember = () => tabValue(storageKey, JSON.stringify([...taken].map(([name, { number }]) => [name, number])));

  async function join(device: string, number?: number): Promise<void> {
    if (taken.has(device)) return;
    taken.set(device, { number });
    const seat = await world.addSeat({ number }).catch((error: Error) => void onError(error));
    if (seat) {
      taken.set(device, seat);
      remember();
      onJoin(seat, () => read((name) => name === device));
      await seat.ended;
    }
    taken.delete(device);
    remember();
  }

  function read(isOwn: (device: string) => boolean) {
    const sum = { x: 0, y: 0, a: false, b: false };
    const add = (x: number, y: number, a: unknown, b: unknown) =>
      Object.assign(sum, { x: sum.x + x, y: sum.y + y, a: sum.a || !!a, b: sum.b || !!b });
    for (const [device, codes] of Object.entries(KEYS)) {
      const [left, right, up, down, a, b] = codes.map((code) => Number(keys.has(code)));
      if (isOwn(device)) add(right! - left!, down! - up!, a, b);
    }
    for (const { index, axes, buttons } of gamepads()) {
      const [x = 0, y = 0] = Math.hypot(axes[0]!, axes[1]!) > GAMEPAD_DRIFT ? axes : [];
      if (isOwn(`${index}`)) add(x, y, buttons[Button.A]?.pressed, buttons[Button.B]?.pressed);
    }
    const scale = AXIS_MAX / Math.max(1, Math.abs(sum.x), Math.abs(sum.y));
    return { ...sum, x: Math.round(sum.x * scale), y: Math.round(sum.y * scale) };
  }

  function onKeyDown(event: KeyboardEvent): void {
    if (isIn(event, FORMS)) return;
    keys.add(event.code);
    if (event.code === 'Enter' && !event.repeat && !isIn(event, 'a, button, summary')) void join('arrows');
    if (event.code === 'Backspace') taken.get('arrows')?.leave?.();
  }

  addEventListener('keydown', onKeyDown, true);
  // A player's key must not press the button that has the focus, unless that button's panel keeps the key to itself.
  addEventListener('keydown', (event) => {
    const isAction = event.code === 'Space' || (event.code === 'Enter' && taken.has('arrows'));
    if (isAction && !isIn(event, FORMS)) event.preventDefault();
  });
  addEventListener('keyup', (event) => keys.delete(event.code), true);
  addEventListener('blur', () => keys.clear());
  for (const [device, number] of JSON.parse(tabValue(storageKey) || '[]')) void join(device, number ?? undefined);
  for (let gamepad = -1; taken.size < seats - 1; gamepad++) void join(gamepad < 0 ? 'arrows' : `${gamepad}`);

  return () => {
    for (const { index, buttons } of gamepads()) {
      if (buttons[Button.Back]?.pressed) taken.get(`${index}`)?.leave?.();
      const wasHeld = heldStarts.delete(index);
      if (!buttons[Button.Start]?.pressed) continue;
      heldStarts.add(index);
      if (!wasHeld) void join(`${index}`);
    }
    return read((device) => !taken.has(device));
  };
};
