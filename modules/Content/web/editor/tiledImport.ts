import { mapOf } from '@web/src/maps/draw';
import { rectangleOf } from '@web/src/maps/drawing';
import { button, h, row } from '../dom';
import type { Form } from '../fields';
import { TILE_PX, TiledChoices, type Upload, type Use } from '../formats/tiled';
import { drawGrid, paletteOf, type Grid } from './grid';

/** Rarer tiles get no button. The picture and their layer's button still reach them. */
const BUTTONS_MAX = 400;
const THUMBNAIL_PX = 32;

/**
 * Asks which of a Tiled map's tiles are walls, or other tiles of the palette. It does not ask if each tile's class is a
 * label of the palette and the map fits. Resolves to null if the player cancels.
 */
export function askForTiles({ drawing, images }: Upload, form: Form, parent: HTMLElement): Promise<Grid | null> {
  const choices = new TiledChoices(drawing, form);
  const { width, height, uses } = choices;
  const fits = width === drawing.width && height === drawing.height;
  if (fits && uses.length > 0 && uses.every((use) => use.symbol)) return Promise.resolve(choices.toGrid());

  const palette = paletteOf(form);
  const map = mapOf(drawing, images);
  const floor = palette.find(({ symbol }) => symbol === choices.floor)!;
  const marks = palette.filter((tile) => tile !== floor);
  let brush = marks.find(({ symbol }) => symbol === '#') ?? marks[0] ?? floor;
  const picture = h('canvas', { width: width * TILE_PX, height: height * TILE_PX, ariaHidden: 'true' });
  const summary = h('p', { className: 'small', ariaLive: 'polite' });
  const buttons = new Map<Use, HTMLElement>();
  const swatches = palette.map((tile) => {
    const swatch = button(tile.label, () => ((brush = tile), update()), { className: 'swatch' });
    swatch.style.setProperty('--colour', tile.colour);
    return swatch;
  });
  const toggle = (some: Use[]) => {
    const symbol = some.every((use) => use.symbol === brush.symbol) ? undefined : brush.symbol;
    for (const use of some) use.symbol = symbol;
    update();
  };
  picture.onclick = ({ offsetX, offsetY }) => {
    const [x, y] = [(offsetX / picture.clientWidth) * width, (offsetY / picture.clientHeight) * height];
    toggle(choices.at(Math.floor(x), Math.floor(y)).slice(-1));
  };
  for (const use of uses.toSorted((a, b) => b.count - a.count).slice(0, BUTTONS_MAX))
    buttons.set(use, h('button', { type: 'button', className: 'tile', onclick: () => toggle([use]) }, thumbnail(use)));
  const layers = [...new Set(uses.map((use) => use.layer))].reverse().map((layer) => {
    const own = uses.filter((use) => use.layer === layer);
    const all = button(`All of ${layer.names.at(-1) || 'this layer'}`, () => toggle(own));
    return row(all, ...own.flatMap((use) => buttons.get(use) ?? []));
  });
  const missing = [...drawing.missing, ...drawing.images.filter((_, i) => !images[i]).map(({ file }) => file)];
  const note = (text: string) => h('p', { className: 'small' }, text);

  return new Promise((resolve) => {
    const panel: HTMLDialogElement = h(
      'dialog',
      { className: 'tiled', ariaLabel: 'Which tiles are walls?' },
      h('h3', {}, 'Which tiles are walls?'),
      note(`Choose a kind of tile, then mark tiles in the picture or the list. The rest become ${floor.label}.`),
      !fits &&
        note(`The map is ${drawing.width} by ${drawing.height}. It is cut or extended to ${width} by ${height}.`),
      missing.length > 0 && note(`To see the tiles, also choose ${[...new Set(missing)].slice(0, 5).join(', ')}.`),
      row(...swatches),
      picture,
      h('div', { className: 'layers' }, ...layers),
      summary,
      row(
        button('Import', () => panel.close('import'), { className: 'confirm' }),
        button('Cancel', () => panel.close()),
      ),
    );
    // The editor must not take Escape or Undo for itself.
    panel.onkeydown = (event) => event.stopPropagation();
    panel.onclose = () => {
      panel.remove();
      resolve(panel.returnValue ? choices.toGrid() : null);
    };
    parent.append(panel);
    update();
    panel.showModal();
  });

  function update(): void {
    swatches.forEach((swatch, i) => (swatch.ariaPressed = String(palette[i] === brush)));
    for (const [use, element] of buttons) {
      const kind = palette.find(({ symbol }) => symbol === use.symbol);
      element.title = element.ariaLabel = `${use.tile.name}${kind ? `: ${kind.label}` : ''}`;
      element.ariaPressed = String(kind !== undefined);
      element.style.setProperty('--colour', kind?.colour ?? 'transparent');
    }
    const grid = choices.toGrid();
    const counts = palette.map(({ symbol, label }) => [label, grid.flat().filter((one) => one === symbol).length]);
    summary.textContent = counts.flatMap(([label, count]) => (count ? `${label}: ${count}` : [])).join(', ');

    const pen = picture.getContext('2d')!;
    pen.reset();
    pen.imageSmoothingEnabled = false;
    pen.scale(TILE_PX, TILE_PX);
    map.draw(pen, { timeMs: 0 });
    grid.forEach((line, y) =>
      line.forEach((_, x) => {
        const top = choices.at(x, y).at(-1);
        if (!top || images[top.tile.image ?? -1]) return;
        pen.fillStyle = colourOf(top);
        pen.fillRect(x, y, 1, 1);
      }),
    );
    pen.globalAlpha = 0.8;
    pen.drawImage(drawGrid(h('canvas'), grid, marks), 0, 0);
  }

  function thumbnail(use: Use): HTMLElement {
    const canvas = h('canvas', { width: THUMBNAIL_PX, height: THUMBNAIL_PX });
    const [pen, image] = [canvas.getContext('2d')!, images[use.tile.image ?? -1]];
    pen.imageSmoothingEnabled = false;
    if (image) pen.drawImage(image, ...rectangleOf(use.tile, image), 0, 0, THUMBNAIL_PX, THUMBNAIL_PX);
    else canvas.style.background = colourOf(use);
    return canvas;
  }
}

/** Stands in for a missing image. The golden angle keeps consecutive tiles apart. */
function colourOf({ number }: Use): string {
  return `hsl(${number * 137.5} 55% 70%)`;
}
