import { sleep } from '@web/src/interop/clock';
import { fetchAsOperator } from '@web/src/ui/key';
import { MACHINES } from './machines';

/** `BlastPile` in modules/Helpers/Egregore.Helpers/BlastDemo.cs. */
interface Pile {
  helper?: string;
  bodies: number[][];
}

type Vector = [x: number, y: number, z: number];

const FRAME_MS = 100;
const TILE_PX = { width: 180, height: 130 };
const PX_PER_UNIT = 11;
const PILE_CENTRE = 1.5;
/** The direction towards the camera, and towards the light. */
const EYE: Vector = [0.61, 0.5, 0.61];
const LIGHT: Vector = [0.45, 0.87, 0.2];

/** Draws the piles of a blast, each in the colour of the machine that has computed its last frame. */
export class Rubble {
  /** The helpers' names by their ids. */
  names = new Map<string, string>();
  private readonly host: HTMLElement;

  constructor(host: HTMLElement) {
    this.host = host;
  }

  async follow(ended: Promise<unknown>): Promise<void> {
    let isOver = false;
    void ended.then(() => (isOver = true));
    while (!isOver) {
      const pause = sleep(FRAME_MS);
      const answer = await fetchAsOperator('/api/demo/blast').catch(() => null);
      const piles = answer?.ok ? ((await answer.json().catch(() => [])) as Pile[]) : [];
      piles.forEach((pile, i) => this.draw(pile, this.host.children[i] ?? this.host.appendChild(newTile())));
      await pause;
    }
  }

  private draw({ helper, bodies }: Pile, tile: Element): void {
    const name = helper === undefined ? 'Server' : (this.names.get(helper) ?? 'Another helper');
    const [canvas, caption] = tile.children as unknown as [HTMLCanvasElement, HTMLElement];
    caption.textContent = name;
    (tile as HTMLElement).dataset['machine'] = `${MACHINES.findIndex((machine) => machine.name === name) + 1}`;
    const context = canvas.getContext('2d')!;
    const colour = getComputedStyle(tile).color;
    context.setTransform(2, 0, 0, 2, TILE_PX.width, 1.4 * TILE_PX.height);
    context.clearRect(-TILE_PX.width, -TILE_PX.height, 2 * TILE_PX.width, 2 * TILE_PX.height);
    for (const body of bodies.toSorted((a, b) => dot(a, EYE) - dot(b, EYE))) drawCube(context, body, colour);
  }
}

function newTile(): HTMLElement {
  const tile = document.createElement('figure');
  const size = { width: 2 * TILE_PX.width, height: 2 * TILE_PX.height };
  tile.append(Object.assign(document.createElement('canvas'), size), document.createElement('figcaption'));
  return tile;
}

/** Draws the faces of a unit cube that point at the camera. A body is a position and a quaternion. */
function drawCube(context: CanvasRenderingContext2D, body: number[], colour: string): void {
  const [x, y, z, w] = body.slice(3) as [number, number, number, number];
  const axes: Vector[] = [
    [1 - 2 * (y * y + z * z), 2 * (x * y + z * w), 2 * (x * z - y * w)],
    [2 * (x * y - z * w), 1 - 2 * (x * x + z * z), 2 * (y * z + x * w)],
    [2 * (x * z + y * w), 2 * (y * z - x * w), 1 - 2 * (x * x + y * y)],
  ];
  axes.forEach((normal, i) => {
    const [side, u, v] = [Math.sign(dot(normal, EYE)), axes[(i + 1) % 3]!, axes[(i + 2) % 3]!];
    context.beginPath();
    for (const [a, b] of [
      [1, 1],
      [1, -1],
      [-1, -1],
      [-1, 1],
    ] as const) {
      const [px, py, pz] = normal.map((n, k) => body[k]! + (side * n + a * u[k]! + b * v[k]!) / 2) as Vector;
      context.lineTo(0.71 * (px - pz) * PX_PER_UNIT, (0.35 * (px + pz - 2 * PILE_CENTRE) - 0.87 * py) * PX_PER_UNIT);
    }
    for (const style of [colour, `rgb(0 0 0 / ${0.35 * (1 - side * dot(normal, LIGHT))})`]) {
      context.fillStyle = style;
      context.fill();
    }
  });
}

const dot = (a: readonly number[], b: Vector) => b.reduce((sum, value, i) => sum + value * a[i]!, 0);
