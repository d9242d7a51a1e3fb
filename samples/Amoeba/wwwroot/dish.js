const DISH_SIZE = 400;
const GRID = 5;
const PELLET_RADIUS = 0.3;

/** Draws what the camera sees. The engine has interpolated the rows, and shows each change at its time. */
export function drawDish(canvas, camera, world) {
  const pen = canvas.getContext('2d');
  const { width, height } = canvas;
  pen.reset();
  if (camera.zoom === 0) return;
  // Every screen shows the same area, as in `SightOf`.
  const stretch = Math.sqrt(Math.min(Math.max(width / height, 0.4), 2.5));
  const scale = Math.max(width / stretch, height * stretch) / (2 * camera.zoom);
  pen.setTransform(scale, 0, 0, scale, width / 2 - camera.x * scale, height / 2 - camera.y * scale);

  drawGrid(pen, scale);
  for (const { id, at } of world.pellets) circle(pen, at, PELLET_RADIUS, `hsl(${id * 47} 90% 65%)`);
  for (const blob of [...world.blobs].sort((a, b) => a.mass - b.mass)) drawBlob(pen, blob, world.nameOf(blob.owner));
}

function drawGrid(pen, scale) {
  pen.fillStyle = '#14293a';
  pen.fillRect(0, 0, DISH_SIZE, DISH_SIZE);
  pen.fillStyle = '#ffffff12';
  for (let line = 0; line <= DISH_SIZE; line += GRID) {
    pen.fillRect(line, 0, 1 / scale, DISH_SIZE);
    pen.fillRect(0, line, DISH_SIZE, 1 / scale);
  }
}

function drawBlob(pen, { owner, at, mass }, name) {
  const radius = 0.35 * Math.sqrt(mass);
  const hue = parseInt(owner.slice(-4), 16) * 137;
  circle(pen, at, radius, `hsl(${hue} 60% 32%)`);
  circle(pen, at, radius * 0.9, `hsl(${hue} 65% 44%)`);
  pen.save();
  pen.translate(at.x, at.y);
  // Browsers round tiny fonts, so the text is drawn large and scaled down.
  pen.scale(radius / 50, radius / 50);
  Object.assign(pen, { font: 'bold 24px system-ui', textAlign: 'center', textBaseline: 'middle', fillStyle: 'white' });
  pen.fillText(name, 0, 0, 84);
  pen.restore();
}

function circle(pen, { x, y }, radius, colour) {
  pen.fillStyle = colour;
  pen.beginPath();
  pen.arc(x, y, radius, 0, 2 * Math.PI);
  pen.fill();
}
