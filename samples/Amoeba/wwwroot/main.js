import { join } from './egregore.js';
import { pingBadge, startScreen } from './modules/ui.js';
import { drawDish } from './dish.js';
import { controls } from './input.js';

const SPLIT_MASS_MIN = 32;
/** The camera covers most of the way to its goal in this time. */
const CAMERA_MS = 120;

const text = 'Steer with the mouse, a finger or WASD. Split with a click or the space bar.';
const world = await startScreen(({ name }) => join({ name }), { text });
const [canvas, leaders, massLabel, news, splitButton] = ['canvas', '#leaders', '#mass', '#news', '#split'].map(
  (selector) => document.querySelector(selector),
);
const camera = { x: 0, y: 0, zoom: 0, atMs: 0 };
pingBadge(world);
controls(world, canvas, splitButton);
resize();
addEventListener('resize', resize);

world.onFrame(() => {
  const own = world.blobs.filter((blob) => blob.owner === world.self);
  const mass = own.reduce((sum, blob) => sum + blob.mass, 0);
  if (mass > 0) follow(own, mass);
  drawDish(canvas, camera, world);
  massLabel.textContent = mass > 0 ? `Mass ${mass}` : '';
  splitButton.disabled = own.every((blob) => blob.mass < SPLIT_MASS_MIN);
});

world.onEaten(({ by }) => {
  news.textContent = `${world.nameOf(by)} has eaten you. Back in a moment…`;
  setTimeout(() => (news.textContent = ''), 2_500);
});

world.leaders.onChange(() => {
  const best = [...world.leaders].sort((a, b) => b.mass - a.mass);
  leaders.replaceChildren(
    ...best.map(({ player, mass }) =>
      Object.assign(document.createElement('li'), {
        textContent: `${world.nameOf(player)} · ${mass}`,
        className: player === world.self ? 'own' : '',
      }),
    ),
  );
});

/** Moves the camera toward the player's centre of mass, and zooms as `ZoomFor` in Amoeba.cs does. */
function follow(own, mass) {
  const centre = (axis) => own.reduce((sum, blob) => sum + blob.at[axis] * blob.mass, 0) / mass;
  const goal = { x: centre('x'), y: centre('y'), zoom: 12 + 1.2 * Math.sqrt(mass) };
  // After a death, the last frame with blobs is long ago, so the camera jumps.
  const share = 1 - Math.exp((camera.atMs - world.timeMs) / CAMERA_MS);
  for (const name in goal) camera[name] += (goal[name] - camera[name]) * share;
  camera.atMs = world.timeMs;
}

/** The server needs the shape of the screen, to send what it shows. */
function resize() {
  canvas.width = innerWidth * devicePixelRatio;
  canvas.height = innerHeight * devicePixelRatio;
  world.resize(innerWidth / innerHeight).catch(console.warn);
}
