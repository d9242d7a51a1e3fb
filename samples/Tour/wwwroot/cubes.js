// Draws cubes in an isometric view. A cube is its position and its quaternion, as seven numbers.
const TO_CAMERA = [0.61, 0.5, 0.61];
const TO_LIGHT = [0.45, 0.87, 0.2];
const CORNERS = [
  [1, 1],
  [1, -1],
  [-1, -1],
  [-1, 1],
];
const PILE_CENTRE = 1.5;
const FLOOR_RADIUS = 4.5;

const dot = (a, b) => a[0] * b[0] + a[1] * b[1] + a[2] * b[2];

export function drawPile(picture, origin, cubes, colour) {
  const project = ([x, y, z]) => ({ x: origin.x + 0.71 * (x - z), y: origin.y + 0.35 * (x + z) - 0.87 * y });
  const floor = CORNERS.map(([a, b]) => [PILE_CENTRE + a * FLOOR_RADIUS, 0, PILE_CENTRE + b * FLOOR_RADIUS]);
  picture.polygon(floor.map(project), `${colour}20`);
  for (const cube of cubes.toSorted((a, b) => dot(a, TO_CAMERA) - dot(b, TO_CAMERA))) {
    for (const { corners, light } of visibleFaces(cube)) picture.polygon(corners.map(project), shade(colour, light));
  }
}

function visibleFaces(cube) {
  const [x, y, z, w] = cube.slice(3);
  const axes = [
    [1 - 2 * (y * y + z * z), 2 * (x * y + z * w), 2 * (x * z - y * w)],
    [2 * (x * y - z * w), 1 - 2 * (x * x + z * z), 2 * (y * z + x * w)],
    [2 * (x * z + y * w), 2 * (y * z - x * w), 1 - 2 * (x * x + y * y)],
  ];
  return axes.map((normal, i) => {
    const side = Math.sign(dot(normal, TO_CAMERA));
    const [u, v] = axes.toSpliced(i, 1);
    return {
      corners: CORNERS.map(([a, b]) => normal.map((n, k) => cube[k] + (side * n + a * u[k] + b * v[k]) / 2)),
      light: 0.55 + 0.45 * side * dot(normal, TO_LIGHT),
    };
  });
}

function shade(colour, light) {
  const channels = colour.match(/\w\w/g).map((hex) => Math.round(parseInt(hex, 16) * light));
  return `rgb(${channels})`;
}
