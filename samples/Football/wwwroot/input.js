// The controls on the screen. The engine quantizes the stick, so the input changes only a few times a second.
const STICK_PX = 30;
const AXIS_MAX = 127;
let stick = null;
let isKickPressed = false;

/** Adds the stick and the button on the screen to a player's controller. */
export function withTouch(controller, stickView, kickButton) {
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

  return () => {
    const { x, y, a, b } = controller();
    return { x: x + AXIS_MAX * (stick?.x ?? 0), y: y + AXIS_MAX * (stick?.y ?? 0), a: a || isKickPressed, b };
  };
}
