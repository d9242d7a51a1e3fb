import { showAuthor } from './authors';
import { ValueKind } from './content_generated';
import { element, h, labelOf, link, plain } from './dom';
import { drawGrid, paletteOf, parseGrid } from './editor/grid';
import { leaves, type Form, type Value } from './fields';
import { draw } from './picture';
import { fieldsOf, kindOf, needsServer } from './session';
import { AssetStatus } from './sharing_generated';
import type { AssetInfo } from './wire';

export function nameOf(asset: AssetInfo): string {
  return asset.texts[0] || labelOf(asset.kind || 'asset');
}

/** An asset's votes or ratings, as a sentence. */
export function statusOf({ status, yes, no, weight, reasons, stars, ratingCount, ...asset }: AssetInfo): string {
  if (status === AssetStatus.Draft) return '';
  if (status === AssetStatus.Removed) return `Removed: “${asset.objection}”`;
  if (status === AssetStatus.Refused) return `Refused: ${reasons.join(' ') || 'too few electors have answered.'}`;
  if (status === AssetStatus.Voting)
    return weight
      ? `Voting: ${yes} of ${weight} say yes${no ? `, ${no} no` : ''}.`
      : `Waiting for the server${needsServer ? '' : ', or for other players to accept it'}.`;
  if (asset.objection) return `Players are voting on an objection: “${asset.objection}”`;
  const rated = ratingCount
    ? `${stars.toFixed(1)} of 5 stars by ${ratingCount} ${ratingCount === 1 ? 'player' : 'players'}.`
    : `Accepted${weight > 1 ? ` by ${yes} of ${weight} votes` : ''}.`;
  const scope = asset.isGroup ? ' Shared in your group, not yet in the public library.' : '';
  return rated + scope + (asset.expected >= 3.5 ? ' You may like it.' : '');
}

/** An asset's image, texts and stats, without actions. */
export function createCard(asset: AssetInfo): HTMLElement {
  const card = document.importNode(
    element<HTMLTemplateElement>('asset').content.firstElementChild as HTMLElement,
    true,
  );
  const part = (selector: string) => card.querySelector<HTMLElement>(selector)!;
  const kind = kindOf(asset.kind);
  const fields = kind ? leaves(kind.form, fieldsOf(asset)) : [];
  const [, story = '', ...more] = asset.texts;
  card.prepend(preview(asset, fields));
  part('h3').textContent = nameOf(asset);
  if (asset.author) showAuthor(part('.author'), asset.author);
  part('.tags').textContent = asset.tags.map(plain).join(' · ');
  part('.stats').textContent = fields
    .filter(([, value]) => value === true || (value && typeof value === 'number'))
    .map(([{ name }, value]) => labelOf(name) + (value === true ? '' : `\u00a0${value}`))
    .join(' · ');
  part('.story').textContent = story;
  part('details').hidden = more.length === 0;
  part('details div').append(...more.map((text) => h('p', {}, text)));
  if (asset.original)
    part('.credit').append(
      'Remix of ',
      link(asset.originalName || asset.original.slice(0, 8), () => search(asset.original)),
    );
  return card;
}

export function preview(asset: AssetInfo, fields: [Form, Value][]): HTMLElement {
  if (asset.preview) {
    // In an image, SVG can neither run scripts nor load anything.
    const svg = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 64 64">${asset.preview}</svg>`;
    return h('img', { className: 'preview', alt: '', src: `data:image/svg+xml,${encodeURIComponent(svg)}` });
  }
  const canvas = h('canvas', { className: 'preview', ariaHidden: 'true' });
  if (fields.length === 0) return canvas;
  const grid = fields.find(([form]) => form.kind === ValueKind.Grid);
  if (grid) return drawGrid(canvas, parseGrid(grid[1] as string), paletteOf(grid[0]));
  draw(canvas, asset.idBytes, asset.bytes);
  return canvas;
}

function search(text: string): void {
  const input = element<HTMLInputElement>('search');
  input.value = text;
  input.focus();
  input.form!.requestSubmit();
}
