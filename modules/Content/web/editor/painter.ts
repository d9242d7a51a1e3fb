import { button, download, fileButton, filesButton, h, row } from '../dom';
import { readPng, writePng } from '../formats/png';
import { readTiled, TILE_PX, TILESET_FILE, writeTiled } from '../formats/tiled';
import type { Problem } from '../wire';
import { change, viewState, type Binding } from './binding';
import {
  checkSize,
  drawGrid,
  drawLine,
  floodFill,
  formatGrid,
  paletteOf,
  parseGrid,
  resize,
  type Grid,
  type Point,
} from './grid';
import { askForTiles } from './tiledImport';

const ARROWS: Record<string, Point> = { ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1] };
const TILED_FILES = '.tmx,.tmj,.json,.tsx,.tsj,.tx,.tj,.png,.jpg,.jpeg,.gif,.bmp,.webp';
const TOOLS = ['Brush', 'Fill', 'Pan'];

interface View {
  tool: number;
  tile: number;
  isZoomed: boolean;
  cursor: Point;
}

/** Edits a map or a sprite. */
export function painter(binding: Binding): HTMLElement {
  const palette = paletteOf(binding.form);
  const grid = parseGrid(binding.value as string);
  const view = viewState<View>(binding, {
    tool: 0,
    tile: Math.min(1, palette.length - 1),
    isZoomed: false,
    cursor: [0, 0],
  });
  const position = h('span', { ariaLive: 'polite' });
  const surface = board(binding, grid, view, position);
  const update = (changes: Partial<View>) => {
    Object.assign(view, changes);
    tools.forEach((tool, i) => (tool.ariaPressed = String(i === view.tool)));
    tiles.forEach((tile, i) => (tile.ariaPressed = String(i === view.tile)));
    zoom.ariaPressed = String(surface.classList.toggle('zoomed', view.isZoomed));
    surface.style.touchAction = TOOLS[view.tool] === 'Pan' ? 'auto' : 'none';
  };
  const tools = TOOLS.map((name, tool) => button(name, () => update({ tool })));
  const zoom = button('Zoom', () => update({ isZoomed: !view.isZoomed }));
  const tiles = palette.map(({ label, colour }, tile) => {
    const swatch = button(label, () => update({ tile }), { className: 'swatch' });
    swatch.style.setProperty('--colour', colour);
    return swatch;
  });
  surface.addEventListener('keydown', ({ key }) => palette[Number(key) - 1] && update({ tile: Number(key) - 1 }));
  update({});
  return h(
    'div',
    { className: 'painter' },
    row(...tools, zoom),
    row(...tiles),
    h('div', { className: 'viewport' }, surface),
    h(
      'p',
      { className: 'small' },
      position,
      ' Arrows move, Space paints, Shift with arrows draws, and 1 to 9 pick a tile.',
    ),
    sizeAndFiles(binding, grid),
  );
}

function board(binding: Binding, grid: Grid, view: View, position: HTMLElement): HTMLElement {
  const { host, form, path, label } = binding;
  const palette = paletteOf(form);
  const [width, height] = [grid[0]!.length, grid.length];
  const canvas = drawGrid(h('canvas'), grid, palette);
  const cursor = h('i', { className: 'cursor' });
  const marks = h('div');
  const surface = h(
    'div',
    { className: 'board primary', tabIndex: 0, role: 'application', ariaLabel: label },
    canvas,
    marks,
    cursor,
  );
  surface.style.cssText = `--columns: ${width}; --rows: ${height}`;
  let committed = binding.value;

  const moveTo = ([toX, toY]: Point, paints = false) => {
    const from = view.cursor;
    const [x, y] = (view.cursor = [Math.min(Math.max(toX, 0), width - 1), Math.min(Math.max(toY, 0), height - 1)]);
    if (paints) {
      const { symbol } = palette[view.tile]!;
      if (TOOLS[view.tool] === 'Fill') floodFill(grid, view.cursor, symbol);
      else drawLine(grid, from, view.cursor, symbol);
      drawGrid(canvas, grid, palette);
    }
    positionMarker(cursor, view.cursor);
    position.textContent = `${x}, ${y}: ${palette.find(({ symbol }) => symbol === grid[y]![x])?.label}.`;
  };
  const commit = () => {
    if (formatGrid(grid) !== committed) change(binding, (committed = formatGrid(grid)));
  };
  const pointOf = ({ clientX, clientY }: PointerEvent): Point => {
    const box = canvas.getBoundingClientRect();
    return [Math.floor(((clientX - box.x) / box.width) * width), Math.floor(((clientY - box.y) / box.height) * height)];
  };
  const tileOf = (problem: Problem) =>
    problem.path.startsWith(`${path}.`) ? [problem.path.split('.').slice(-2).map(Number) as Point] : [];

  surface.onpointerdown = (event) => {
    if (event.button !== 0 || !event.isPrimary || TOOLS[view.tool] === 'Pan') return;
    surface.setPointerCapture(event.pointerId);
    moveTo(pointOf(event));
    moveTo(view.cursor, true);
  };
  surface.onpointermove = (event) => {
    if (event.isPrimary && TOOLS[view.tool] === 'Brush' && surface.hasPointerCapture(event.pointerId))
      moveTo(pointOf(event), true);
  };
  surface.onpointerup = surface.onpointercancel = commit;
  surface.onkeydown = (event) => {
    const step = ARROWS[event.key];
    if (step) moveTo([view.cursor[0] + step[0], view.cursor[1] + step[1]], event.shiftKey);
    else if (event.key === ' ' || event.key === 'Enter') moveTo(view.cursor, true);
    else return;
    event.preventDefault();
    cursor.scrollIntoView({ block: 'nearest', inline: 'nearest' });
    commit();
  };
  host.onValidated.push((problems) =>
    marks.replaceChildren(
      ...problems.flatMap(tileOf).map((tile) => positionMarker(h('i', { className: 'mark' }), tile)),
    ),
  );
  host.reveal.set(path, (problem) => moveTo(tileOf(problem)[0] ?? view.cursor));
  moveTo(view.cursor);
  return surface;
}

function positionMarker(marker: HTMLElement, [x, y]: Point): HTMLElement {
  marker.style.translate = `${x * 100}% ${y * 100}%`;
  return marker;
}

function sizeAndFiles(binding: Binding, grid: Grid): HTMLElement {
  const { host, form, path } = binding;
  const symbols = paletteOf(form).map(({ symbol }) => symbol);
  const status = h('p', { className: 'refusal', role: 'alert' });
  const replace = (next: Grid) => {
    change(binding, formatGrid(next));
    host.render(path);
  };
  const side = (ariaLabel: string, length: number) =>
    h('input', { type: 'number', ariaLabel, min: `${form.min}`, max: `${form.max}`, value: `${length}` });
  const [width, height] = [side('Width', grid[0]!.length), side('Height', grid.length)];
  const apply = button('Resize', () => {
    const size = [Number(width.value), Number(height.value)] as const;
    try {
      checkSize(form, ...size);
      replace(resize(grid, ...size, symbols[0]!));
    } catch (error) {
      status.textContent = (error as Error).message;
    }
  });
  const files =
    form.editor === 'sprite'
      ? [
          fileButton('Import PNG', '.png', status, async (bytes) => replace(await readPng(bytes, form))),
          button('Export PNG', async () => download('sprite.png', await writePng(grid, form))),
        ]
      : [
          filesButton('Import Tiled map', { accept: TILED_FILES, multiple: true }, status, async (chosen) => {
            const imported = await askForTiles(await readTiled(chosen), form, status.parentElement!);
            if (imported) replace(imported);
          }),
          button('Export Tiled JSON', () => download('map.tmj', writeTiled(grid, form))),
          button('Export tileset', async () => download(TILESET_FILE, await writePng([symbols], form, TILE_PX))),
        ];
  return h('div', {}, row(form.max > 0 && row(width, '×', height, apply), ...files), status);
}
