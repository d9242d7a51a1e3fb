// Decoration, which the rules know nothing about. As in sprites.js, lengths are in tiles.
import { line, oval } from './sprites.js';

const BRIGHT = ['#fff6dc', '#ffd84a', '#f2788f', '#8fb4ff'];
const WOOD = '#6b4526';

/** What stands around the village square of Landscaping.cs. */
export const VILLAGE = [
  [{ x: 91.9, y: 17.1 }, (pen) => drawStall(pen, '#48668f', '#cfd6dc')],
  [{ x: 81, y: 17.1 }, (pen) => drawStall(pen, '#d2493d', '#e8443a')],
  [{ x: 86.5, y: 16.6 }, drawWell],
  [{ x: 86.5, y: 28.2 }, drawBunting],
];

/** Grass and flowers on one tile. `noise` is the tile's own number from 0 to 1. */
export function drawMeadow(pen, x, y, noise, hasFlowers) {
  // Slow waves gather the flowers into beds.
  const bloom = hasFlowers ? Math.sin(x / 2.3 + Math.sin(y / 3)) * Math.sin(y / 1.9) : 0;
  if (noise < bloom - 0.25) {
    for (const turn of [0, 2, 4]) {
      const left = x + 0.5 + 0.3 * Math.cos(turn + 40 * noise);
      const top = y + 0.5 + 0.3 * Math.sin(turn + 60 * noise);
      oval(pen, left, top + 0.09, 0.14, 0.07, '#2f6a3066');
      oval(pen, left, top, 0.09, 0.08, BRIGHT[Math.floor(100 * noise) % BRIGHT.length]);
    }
  } else if (noise > 0.8) {
    line(pen, `M${x + 4 * (1 - noise)} ${y + 0.7}l-.1 -.2m.2 .2v-.3m.1 .3l.1 -.2`, 0.05, '#17400f44');
  }
}

export function drawPaving(pen, x, y, noise) {
  pen.fillStyle = `hsl(38 24% ${69 + 9 * noise}%)`;
  pen.beginPath();
  pen.roundRect(x - 0.1, y + 0.04, 0.92, 0.42, 0.12);
  pen.roundRect(x + 0.2, y + 0.54, 0.92, 0.42, 0.12);
  pen.fill();
}

export function drawFir(pen, colour, noise) {
  oval(pen, 0.15, 0.25, 0.8, 0.35, '#0003');
  line(pen, 'M0 .25v-.4', 0.22, WOOD);
  pen.scale(1, 0.85 + 0.5 * noise);
  shape(pen, 'M-.8 0l.45 -.65h-.25l.4 -.6h-.17l.37 -.65l.37 .65h-.17l.4 .6h-.25l.45 .65z', colour);
  shape(pen, 'M-.8 0l.45 -.65h-.25l.4 -.6h-.17l.37 -.65v1.9z', '#ffffff18');
}

export function drawRock(pen, colour) {
  shape(pen, 'M-.7 .5l-.05 -.7l.45 -.6l.7 .1l.35 .6l-.1 .6z', colour);
  shape(pen, 'M-.75 -.2l.45 -.6l.7 .1l-.3 .5z', '#fff1');
}

function drawStall(pen, cloth, wares) {
  oval(pen, 0.2, 0, 2.1, 0.45, '#0003');
  line(pen, 'M-1.5 0v-2M1.5 0v-2', 0.14, WOOD);
  shape(pen, 'M-1.5 0v-.7h3v.7z', '#9a6a3c');
  for (let stripe = 0; stripe < 7; stripe++) {
    const x = stripe / 2 - 1.75;
    oval(pen, 0.7 * x + 0.18, -0.8, 0.16, 0.15, wares);
    shape(pen, `M${x} -1.9q.25 .4 .5 0L${0.8 * (x + 0.5)} -3h-.4z`, stripe % 2 ? BRIGHT[0] : cloth);
  }
}

function drawWell(pen) {
  oval(pen, 0.2, 0.1, 1.2, 0.45, '#0003');
  oval(pen, 0, -0.2, 0.9, 0.55, '#7d7f84');
  oval(pen, 0, -0.55, 0.9, 0.45, '#b4b6b8');
  oval(pen, 0, -0.55, 0.62, 0.27, '#3a7fb0');
  line(pen, 'M-.78 -.55v-1.3M.78 -.55v-1.3', 0.13, WOOD);
  shape(pen, 'M-1.2 -1.6l.4 -.8h1.6l.4 .8z', '#b1503a');
}

function drawBunting(pen) {
  line(pen, 'M-5 0v-2.4M5 0v-2.4', 0.13, WOOD);
  line(pen, 'M-5 -2.3q5 1 10 0', 0.04, WOOD);
  for (let flag = 0; flag < 15; flag++) {
    const x = 0.62 * (flag - 7);
    shape(pen, `M${x - 0.2} ${-1.8 - (x * x) / 50}h.4l-.2 .45z`, `hsl(${flag * 70} 70% 55%)`);
  }
}

function shape(pen, path, colour) {
  pen.fillStyle = colour;
  pen.fill(new Path2D(path));
}
