// Keyboard, gamepad and touch. The engine quantizes the stick, so the input changes only a few times a second.
const STICK_PX = 30;
const GAMEPAD_DRIFT = 0.25;
const keys = new Set();
let stick = null;
let isKickPressed = false;

const held = (...codes) => codes.some((code) => keys.has(code));

/** Returns a function that reads the pad. `toPitch` turns a direction on the screen into one on the pitch. */
export function listen(stickView, kickButton, usePower, toPitch) {
  addEventListener('keydown', (event) => {
    if (event.code === 'KeyE' && !event.repeat) usePower();
    // The space bar must not press the button that has the focus.
    if (event.code === 'Space') event.preventDefault();
    keys.add(event.code);
  });
  addEventListener('keyup', (event) => keys.delete(event.code));
  addEventListener('blur', () => keys.clear());

  // A finger drags from wherever it lands, and the stick on the screen moves there.
  addEventListener('pointerdown', ({ target, pointerId, x, y }) => {
    if (stick || !target.matches('body, canvas, #stick, #stick i, #tag')) return;
    const rest = stickView.getBoundingClientRect();
    stickView.style.translate = `${x - rest.x - rest.width / 2}px ${y - rest.y - rest.height / 2}px`;
    target.setPointerCapture(pointerId);
    stick = { pointerId, fromX: x, fromY: y, x: 0, y: 0 };
  });
  addEventListener('pointermove', ({ pointerId, x, y }) => {
    if (stick?.pointerId !== pointerId) return;
    const length = Math.max(STICK_PX, Math.hypot(x - stick.fromX, y - stick.fromY));
    Object.assign(stick, { x: (x - stick.fromX) / length, y: (y - stick.fromY) / length });
    stickView.style.setProperty('--tilt', `${stick.x * STICK_PX}px ${stick.y * STICK_PX}px`);
  });
  addEventListener('lostpointercapture', ({ pointerId }) => {
    if (stick?.pointerId !== pointerId) return;
    stick = null;
    stickView.style.cssText = '';
  });
  kickButton.onpointerdown = () => (isKickPressed = true);
  kickButton.onpointerup = kickButton.onpointerleave = kickButton.onpointercancel = () => (isKickPressed = false);

  let wasPowerPressed = false;
  return () => {
    const gamepad = navigator.getGamepads?.().find(Boolean);
    const isPowerPressed = gamepad?.buttons[1]?.pressed;
    if (isPowerPressed && !wasPowerPressed) usePower();
    wasPowerPressed = isPowerPressed;
    const [padX, padY] = Math.hypot(gamepad?.axes[0], gamepad?.axes[1]) > GAMEPAD_DRIFT ? gamepad.axes : [0, 0];
    const [x, y] = toPitch(
      held('KeyD', 'ArrowRight') - held('KeyA', 'ArrowLeft') + (stick?.x ?? 0) + padX,
      held('KeyS', 'ArrowDown') - held('KeyW', 'ArrowUp') + (stick?.y ?? 0) + padY,
    );
    return { move: { x: 127 * x, y: 127 * y }, kick: held('Space') || isKickPressed || gamepad?.buttons[0]?.pressed };
  };
}
