/** The stick is fully tilted when the pointer is this share of the screen away from its middle. */
const FULL_TILT = 0.15;

/** Steers toward the mouse or a finger, or with the keys, and splits with a click, the space bar or a button. */
export function controls(world, canvas, splitButton) {
  const keys = new Set();
  const held = (...codes) => Number(codes.some((code) => keys.has(code)));
  let tilt = { x: 0, y: 0 };
  let angle = 0;

  function steer(x, y) {
    const scale = 127 / Math.max(1, Math.hypot(x, y));
    tilt = { x: Math.round(x * scale), y: Math.round(y * scale) };
    if (x !== 0 || y !== 0) angle = Math.atan2(y, x);
  }

  function point({ clientX, clientY }) {
    const reach = FULL_TILT * Math.min(innerWidth, innerHeight);
    steer((clientX - innerWidth / 2) / reach, (clientY - innerHeight / 2) / reach);
  }

  function press({ code, type, repeat }) {
    if (type === 'keydown') keys.add(code);
    else keys.delete(code);
    if (code === 'Space' && type === 'keydown' && !repeat) split();
    if (!/^(Key[WASD]|Arrow)/.test(code)) return;
    steer(held('KeyD', 'ArrowRight') - held('KeyA', 'ArrowLeft'), held('KeyS', 'ArrowDown') - held('KeyW', 'ArrowUp'));
  }

  function split() {
    // An aim has 65,536 steps for a turn.
    world.split({ angle: Math.round((angle / Math.PI) * 32_768) & 0xffff }).catch(console.warn);
  }

  canvas.addEventListener('pointermove', point);
  canvas.addEventListener('pointerdown', (event) => (event.pointerType === 'mouse' ? split() : point(event)));
  splitButton.addEventListener('pointerdown', split);
  splitButton.hidden = !matchMedia('(any-pointer: coarse)').matches;
  addEventListener('keydown', press);
  addEventListener('keyup', press);
  addEventListener('blur', () => keys.clear());
  world.move(() => ({ move: tilt }));
}
