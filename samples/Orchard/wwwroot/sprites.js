// Each sprite is drawn in tiles, with its feet at the origin, and faces right.

const INK = '#221c18';

/** Each returns the height of its sprite. */
const FIGHTERS = {
  Hero(pen, { id }, { swing, step }) {
    const hue = [...id].reduce((sum, letter) => sum * 7 + letter.charCodeAt(0), 0) % 360;
    legs(pen, step, '#4a3626');
    oval(pen, 0, -0.65, 0.36, 0.42, `hsl(${hue} 55% 48%)`);
    oval(pen, 0.03, -1.2, 0.29, 0.29, '#f0c69c');
    oval(pen, -0.04, -1.37, 0.3, 0.17, '#5a3a22');
    oval(pen, 0.18, -1.17, 0.04, 0.05, INK);
    sword(pen, swing, '#e7eef2');
    return 1.6;
  },
  Slime(pen, _, { swing, step }) {
    oval(pen, 0, -0.35, 0.55 + 0.05 * step + 0.2 * swing, 0.42 - 0.05 * step, '#45c2d6e0');
    oval(pen, -0.18, -0.55, 0.16, 0.09, '#fff8');
    for (const x of [0.08, 0.32]) oval(pen, x, -0.38, 0.05, 0.08, INK);
    return 0.9;
  },
  Boar(pen, _, { step }) {
    beast(pen, step, '#70462c', INK);
    oval(pen, 0.92, -0.48, 0.12, 0.14, '#d99a86');
    line(pen, 'M.72 -.36q.2 .05 .3 -.3', 0.08, '#fff6e0');
    return 1.1;
  },
  Wolf(pen, _, { step }) {
    line(pen, 'M-.55 -.65q-.35 0 -.5 -.35', 0.2, '#8f97a3');
    beast(pen, step, '#8f97a3', '#ffd83d');
    line(pen, 'M.5 -.8l-.05 -.25M.7 -.55l.32 .05', 0.2, '#8f97a3');
    return 1.2;
  },
  Skeleton(pen, _, { swing, step }) {
    legs(pen, step, '#ece6d4');
    line(pen, 'M0 -.4v-.7M-.25 -.9h.5M-.22 -.72h.44M-.17 -.54h.34', 0.09, '#ece6d4');
    oval(pen, 0.03, -1.28, 0.28, 0.27, '#ece6d4');
    for (const x of [0, 0.19]) oval(pen, x, -1.28, 0.06, 0.08, INK);
    sword(pen, swing, '#a9764f');
    return 1.6;
  },
  Rotking(pen, _, { swing, step }) {
    line(pen, `M-.4 -1l${-0.6 + 0.2 * step} 1M.4 -1l${0.6 - 0.2 * step} 1M0 -1v-2`, 0.7, '#2f2219');
    line(pen, `M-.6 -2.4l-1.3 -.3l-.4 -.9M.6 -2.4l1.3 ${swing - 0.3}l.4 ${2 * swing - 0.9}`, 0.35, '#2f2219');
    oval(pen, 0, -2.1, 1, 1.5, '#3d2c20');
    for (const x of [-0.9, 0, 0.9]) oval(pen, x, -3.7 + Math.abs(x) / 3, 0.9, 0.65, '#7a3f8f');
    for (const x of [-0.25, 0.45]) oval(pen, x, -2.5, 0.19, 0.12, '#c6ff4f');
    line(pen, 'M-.3 -1.7l.2 -.15l.2 .15l.2 -.15l.2 .15', 0.1, '#c6ff4f');
    return 4.4;
  },
};

/** Returns the y above its head, for labels. `swing` falls from 1 to 0 during a strike, and `step` is -1 to 1. */
export function drawFighter(pen, fighter, pose) {
  oval(pen, 0, 0, 0.55, 0.2, '#0003');
  pen.save();
  pen.scale(pose.facing, 1);
  pen.translate(0.3 * pose.swing, -0.05 * Math.abs(pose.step));
  const height = FIGHTERS[fighter.kind](pen, fighter, pose);
  pen.restore();
  return -height - 0.3;
}

export function drawTree(pen, isRipe) {
  oval(pen, 0.3, 0, 1.3, 0.42, '#0003');
  line(pen, 'M0 -.1v-1', 0.35, '#6b4526');
  for (const x of [-0.65, 0.65, 0]) {
    const y = -2.05 + 0.8 * Math.abs(x);
    oval(pen, x, y, 0.85, 0.78, '#27682f');
    oval(pen, x - 0.1, y - 0.14, 0.68, 0.58, '#3a873b');
    oval(pen, x - 0.25, y - 0.35, 0.34, 0.24, '#5aa64c');
  }
  for (let i = 0; isRipe && i < 5; i++)
    oval(pen, 0.9 * Math.cos(1.3 * i), -1.75 + 0.55 * Math.sin(1.3 * i), 0.14, 0.14, '#e8443a');
}

export function drawPurse(pen, now) {
  const width = 0.1 + 0.2 * Math.abs(Math.sin(now / 250));
  oval(pen, 0, -0.35, width + 0.05, 0.35, '#a6761b');
  oval(pen, 0, -0.35, width, 0.3, '#ffd84a');
}

export function drawSmith(pen) {
  line(pen, 'M.7 -.5h.8M1.05 -.4v.3', 0.3, '#4c5058');
  FIGHTERS.Hero(pen, { id: '' }, { swing: 0, step: 0 });
}

export function oval(pen, x, y, halfWidth, halfHeight, colour) {
  pen.fillStyle = colour;
  pen.beginPath();
  pen.ellipse(x, y, halfWidth, halfHeight, 0, 0, 2 * Math.PI);
  pen.fill();
}

export function line(pen, path, width, colour) {
  Object.assign(pen, { lineWidth: width, strokeStyle: colour });
  pen.stroke(new Path2D(path));
}

function legs(pen, step, colour) {
  line(pen, `M-.12 -.4l${0.15 * step} .33M.12 -.4l${-0.15 * step} .33`, 0.15, colour);
}

function sword(pen, swing, colour) {
  const angle = -1.1 + 1.8 * swing;
  line(pen, `M.35 -.6l${0.8 * Math.cos(angle)} ${0.8 * Math.sin(angle)}`, 0.11, colour);
}

function beast(pen, step, colour, eye) {
  line(pen, `M-.35 -.4l${0.15 * step} .33M.3 -.4l${-0.15 * step} .33`, 0.17, colour);
  oval(pen, 0, -0.58, 0.65, 0.36, colour);
  oval(pen, 0.6, -0.6, 0.33, 0.28, colour);
  oval(pen, 0.68, -0.68, 0.05, 0.05, eye);
}
