import { Controls } from 'egregore/three';
import { Director } from './director';
import { $, reducedMotion, write } from './dom';
import { playEvents } from './effects';
import { isInLobby, runLobby, start } from './lobby';
import { camera } from './stage';
import { COLOURS } from './themes';
import { enter } from './title';
import { View } from './view';

// Space must jump after a click on a button, and not press that button again.
addEventListener('click', ({ detail }) => detail && $('button:focus')?.blur());

const loading = View.load();
const entering = enter(loading);
const view = await loading.catch((error) => {
  write('#toast', 'The courses have failed to load. Reload the page.');
  throw error;
});
// The first frame compiles the shaders, which is enough work for one task.
view.course(0);
let titleFrame = requestAnimationFrame(drawTitle);
const world = await entering;
cancelAnimationFrame(titleFrame);

// The camera never turns, so directions are the world's, and the input changes rarely.
const controls = new Controls($('canvas'), {
  look: false,
  buttons: [
    { bit: 2, label: 'Shove', keys: ['ShiftLeft', 'ShiftRight', 'KeyE', 'Mouse0', 'Pad1', 'Pad2'] },
    { bit: 1, label: 'Jump', keys: ['Space', 'Pad0'] },
    { bit: 8, keys: ['Enter', 'Pad9'], onPress: () => isInLobby(world) && start(world) },
  ],
});
playEvents(world, view);
runLobby(world);

const director = new Director(world, view);
world.move(() => controls.read());
$('#hud').hidden = false;
world.onFrame(() => {
  if (document.body.dataset.device !== controls.device) document.body.dataset.device = controls.device;
  director.draw();
});

/** Behind the title screen, beans wait at the start of the first course. */
function drawTitle() {
  titleFrame = requestAnimationFrame(drawTitle);
  if (navigator.getGamepads?.().some((pad) => pad?.buttons[0]?.pressed)) $('#play').click();
  const course = view.course(0);
  const { x, y, z } = course.start;
  const [columns, gap] = camera.aspect < 1 ? [4, 1.3] : [12, 1.1];
  const poses = COLOURS.map((_, seat) => {
    const [column, row] = [(seat % columns) - (columns - 1) / 2, Math.floor(seat / columns)];
    const at = { x: x + gap * (column + (row % 2) / 3), y, z: z - 1.7 * row - 0.8 * (seat % 2) };
    return { seat, at, cheers: seat % 3 !== 1 && !reducedMotion.matches };
  });
  camera.position.set(x, y + 3.6, z + 8.5);
  camera.rotation.set(camera.aspect < 1 ? 0.08 : 0.02, 0, 0);
  view.draw(course, poses);
}
