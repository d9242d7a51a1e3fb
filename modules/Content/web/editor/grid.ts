import { all, type Form } from '../fields';

/** Rows of palette symbols. */
export type Grid = string[][];
export type Point = [x: number, y: number];
export interface Tile {
  symbol: string;
  colour: string;
  label: string;
}

export function paletteOf({ options }: Form): Tile[] {
  return options.map((option) => {
    const [, colour = '', label = ''] = /^. (\w+\(.*?\)|\S+) (.*)$/.exec(option) ?? [];
    return { symbol: option[0]!, colour, label };
  });
}

export function parseGrid(text: string): Grid {
  return text.split('\n').map((row) => [...row]);
}

export function formatGrid(grid: Grid): string {
  return grid.map((row) => row.join('')).join('\n');
}

export function resize(grid: Grid, width: number, height: number, symbol: string): Grid {
  return all(height, (y) => all(width, (x) => grid[y]?.[x] ?? symbol));
}

/** Throws unless the field can have this size. Call it before you allocate. */
export function checkSize(form: Form, width: number, height: number): void {
  const fits =
    form.max > 0
      ? [width, height].every((side) => Number.isInteger(side) && side >= Math.max(form.min, 1) && side <= form.max)
      : width === form.width && height === form.height;
  const allowed =
    form.max > 0 ? `each side must be ${form.min} to ${form.max}` : `it must be ${form.width} by ${form.height}`;
  if (!fits) throw new Error(`The size is ${width} by ${height}; ${allowed}.`);
}

export function floodFill(grid: Grid, start: Point, symbol: string): void {
  const replaced = grid[start[1]]![start[0]];
  if (replaced === symbol) return;
  const queue = [start];
  for (const [x, y] of queue) {
    if (grid[y]?.[x] !== replaced) continue;
    grid[y]![x] = symbol;
    queue.push([x - 1, y], [x + 1, y], [x, y - 1], [x, y + 1]);
  }
}

export function drawLine(grid: Grid, [x0, y0]: Point, [x1, y1]: Point, symbol: string): void {
  const steps = Math.max(Math.abs(x1 - x0), Math.abs(y1 - y0), 1);
  for (let i = 0; i <= steps; i++)
    grid[Math.round(y0 + ((y1 - y0) * i) / steps)]![Math.round(x0 + ((x1 - x0) * i) / steps)] = symbol;
}

/** Draws a grid with `scale` pixels a tile, on a canvas that gets its size. */
export function drawGrid(canvas: HTMLCanvasElement, grid: Grid, palette: Tile[], scale = 1): HTMLCanvasElement {
  canvas.width = grid[0]!.length * scale;
  canvas.height = grid.length * scale;
  const context = canvas.getContext('2d')!;
  for (const { symbol, colour } of palette) {
    context.fillStyle = colour;
    grid.forEach((row, y) =>
      row.forEach((tile, x) => tile === symbol && context.fillRect(x * scale, y * scale, scale, scale)),
    );
  }
  return canvas;
}
