import { ByteBuffer } from 'flatbuffers';
import { Creation, ValueKind } from './content_generated';
import { element, h, labelOf, link, plain } from './dom';
import { draw } from './draw';
import { drawGrid, paletteOf, parseGrid } from './editor/grid';
import { leaves, type Form, type Value } from './fields';
import { fieldsOf, kindOf } from './session';
import type { Thing } from './wire';

export function nameOf(thing: Thing): string {
  return thing.texts[0] || labelOf(thing.kind || 'asset');
}

/** An asset's picture, texts and stats, without actions. */
export function createCard(thing: Thing): HTMLElement {
  const card = document.importNode(
    element<HTMLTemplateElement>('thing').content.firstElementChild as HTMLElement,
    true,
  );
  const part = (selector: string) => card.querySelector<HTMLElement>(selector)!;
  const kind = kindOf(thing.kind);
  const fields = kind ? leaves(kind.form, fieldsOf(thing)) : [];
  const [, story = '', ...more] = thing.texts;
  card.prepend(preview(thing, fields));
  part('h3').textContent = nameOf(thing);
  part('.tags').textContent = thing.tags.map(plain).join(' · ');
  part('.stats').textContent = fields
    .filter(([, value]) => value === true || (value && typeof value === 'number'))
    .map(([{ name }, value]) => labelOf(name) + (value === true ? '' : `\u00a0${value}`))
    .join(' · ');
  part('.story').textContent = story;
  part('details').hidden = more.length === 0;
  part('details div').append(...more.map((text) => h('p', {}, text)));
  if (thing.original)
    part('.credit').append(
      'Remix of ',
      link(thing.originalName || thing.original.slice(0, 8), () => search(thing.original)),
    );
  return card;
}

export function preview(thing: Thing, fields: [Form, Value][]): HTMLElement {
  if (thing.preview) {
    // In an image, SVG can neither run scripts nor load anything.
    const svg = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 64 64">${thing.preview}</svg>`;
    return h('img', { className: 'preview', alt: '', src: `data:image/svg+xml,${encodeURIComponent(svg)}` });
  }
  const canvas = h('canvas', { className: 'preview', ariaHidden: 'true' });
  if (fields.length === 0) return canvas;
  const grid = fields.find(([form]) => form.kind === ValueKind.Grid);
  if (grid) return drawGrid(canvas, parseGrid(grid[1] as string), paletteOf(grid[0]));
  draw(canvas, thing.idBytes, Creation.getRootAsCreation(new ByteBuffer(thing.creation)));
  return canvas;
}

function search(text: string): void {
  const input = element<HTMLInputElement>('search');
  input.value = text;
  input.focus();
  input.form!.requestSubmit();
}
