import { showBrand } from '@web/src/ui/brand';
import { byline } from '@web/src/ui/byline';
import { button, h } from '@web/src/ui/dom';
import { counted } from '@web/src/ui/money';
import { text } from '@web/src/ui/table';
import { fromBase64 } from '@web/src/interop/bytes';
import { cryptoStart } from '@web/src/interop/crypto';
import { device } from '@web/src/interop/device';
import { messageOf } from '@web/src/interop/errors';
import { importScript } from '@web/src/interop/http';
import { Refused } from '@web/src/interop/session';
import { SIGN_IN_REDIRECT, tabValue } from '@web/src/interop/store';
import { connect } from './client';
import './market.css';
import type { AssetView, Order, Storefront } from './types';
import { afterHold, returnConfirmation, between, field, inCredits, note, price, type Cell } from './widgets';

const LICENCE = 'You buy the right to use a creation on this server. Its data is public, and others can see it too.';
const FADE = { delay: 4_000, duration: 300, fill: 'forwards' } as const;

const { ask, askOnce } = connect(device);
const byId = <T extends HTMLElement>(id: string) => document.getElementById(id) as T;
const [search, view] = [byId<HTMLInputElement>('text'), byId<HTMLSelectElement>('view')];
const [controls, dialog] = [document.querySelector('fieldset')!, document.querySelector('dialog')!];
const brand = showBrand();
let shop: Storefront;
let page = 0;
let fading: Animation | undefined;

tabValue(SIGN_IN_REDIRECT, 'account');
for (const id of ['wallet', 'back']) byId<HTMLAnchorElement>(id).search = location.search;
if (location.hash === '#sell') view.value = 'mine';
else search.value = decoded(location.hash.slice(1));
search.form!.onsubmit = view.onchange = (event) => (event.preventDefault(), goToPage(0));
byId('previous').onclick = () => goToPage(page - 1);
byId('next').onclick = () => goToPage(page + 1);
void run(() => cryptoStart(location.search, true));

function decoded(fragment: string): string {
  try {
    return decodeURIComponent(fragment);
  } catch {
    return fragment; // A name such as "100%".
  }
}

function goToPage(next: number): void {
  void run(async () => (page = next));
}

/** Runs an action, and then redraws the page, since a refusal can mean that a price has changed. */
async function run(action: () => Promise<unknown>, success = ''): Promise<void> {
  const focused = document.activeElement as HTMLElement;
  const card = focused.closest('article')?.id;
  const errors: unknown[] = [];
  const fail = (error: unknown) => errors.push(error);
  controls.disabled = true;
  await action().catch(fail);
  await ask<Storefront>('search', { text: search.value, view: view.value, page }).then(draw, fail);
  controls.disabled = false;
  text('message', errors.length > 0 ? messageOf(errors[0]) : success);
  if (errors[0] instanceof Refused && errors[0].errorCode === 'sign-in-required')
    byId('message').append(' ', h('a', { href: `account${location.search}#confirm` }, 'Sign in again'));
  byId('message').classList.toggle('warning', errors.length > 0);
  // The message floats above the controls, so only an error stays.
  fading?.cancel();
  if (errors.length === 0) fading = byId('message').animate({ opacity: 0 }, FADE);
  (card ? byId(card) : focused)?.focus();
}

function confirmThen(question: string, consequence: string, yes: string, action: () => unknown): void {
  text('question', question);
  text('consequence', consequence);
  text('confirm', yes);
  dialog.returnValue = '';
  dialog.onclose = () => dialog.returnValue === 'yes' && action();
  dialog.showModal();
}

function draw(answer: Storefront): void {
  const { terms, balances, products, assets, hasMore, playMinutes, ban } = (shop = answer);
  const isSelling = view.value === 'mine';
  text('wallet', `Your wallet: ${inCredits(balances.spendable)}`);
  const title = (document.querySelector('h1')!.textContent = terms.hasMarket ? 'Marketplace' : 'Shop');
  void brand.then(({ name }) => (document.title = `${title} · ${name}`));
  byId('ban').hidden = !ban;
  if (ban)
    text('ban', `You cannot buy or sell. You are banned until ${new Date(ban.endsMs).toLocaleString()}: ${ban.reason}`);
  text('play-time', `Your play time: ${counted(Math.max(0, playMinutes ?? 0), 'minute')}.`);
  byId('play-time').hidden = isSelling || playMinutes === null;
  byId('products').hidden = isSelling;
  byId('products').replaceChildren(
    ...products.map(({ product: { id, title, description, price: credits }, isOwned }) =>
      offer(
        id,
        h('h3', {}, title),
        note(description),
        isOwned
          ? h('p', {}, 'You own this.')
          : buyButton(id, title, credits, 'You get it at once, and cannot return it.'),
      ),
    ),
  );
  const shares =
    `You get ${terms.creatorPercent} % of each sale, ${afterHold(terms)}. A remix passes ` +
    `${terms.remixPercent} % of that to its original, and listing it ends your right to return the original. ` +
    'What a buyer pays in free credit reaches you as free credit.';
  text('terms', isSelling ? shares : LICENCE);
  const empty = h(
    'p',
    {},
    'Nothing here. ',
    h('a', { href: `studio${location.search}` }, 'Make something in the studio.'),
  );
  byId('assets').replaceChildren(...(assets.length > 0 ? assets.map(creation) : [empty]));
  byId('creations').hidden = !terms.hasMarket;
  byId('previous').hidden = page === 0;
  byId('next').hidden = !hasMore;
}

function offer(id: string, ...parts: Cell[]): HTMLElement {
  return h('article', { id: `offer-${id}`, tabIndex: -1 }, ...parts);
}

function creation(shown: AssetView): HTMLElement {
  const { asset, listing, order } = shown;
  const isMine = asset.author === shop.player;
  const facts = [
    asset.kind,
    asset.original && 'remix',
    listing && `${listing.sales} sold`,
    listing?.ratings && `★ ${(listing.stars / listing.ratings).toFixed(1)} (${listing.ratings})`,
  ];
  const licence = `${LICENCE} ${rightOfReturn(shown)}`;
  return offer(
    asset.id,
    preview(asset),
    h('h3', {}, asset.name),
    h('p', {}, byline(asset.author, asset.authorName, shop.player)),
    note(facts.filter(Boolean).join(' · ')),
    (isMine || !!order) && asset.playUrl !== '' && h('a', { href: asset.playUrl }, 'Play'),
    ...(isMine
      ? selling(shown)
      : order
        ? ownerControls(order)
        : [buyButton(asset.id, asset.name, listing!.price, licence)]),
  );
}

function rightOfReturn({ listing, wasRefunded }: AssetView): string {
  const { refundHours } = shop.terms;
  if (!listing?.price) return '';
  if (wasRefunded) return 'You have had a refund for it before, so you cannot return it.';
  return refundHours ? `You can return it once, within ${counted(refundHours, 'hour')}.` : 'You cannot return it.';
}

function preview(asset: AssetView['asset']): Cell {
  // In an image, SVG can neither run scripts nor load anything.
  const svg = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 64 64">${asset.preview}</svg>`;
  if (asset.preview) return h('img', { alt: '', src: `data:image/svg+xml,${encodeURIComponent(svg)}` });
  if (!asset.bytes) return false;
  const canvas = h('canvas', { ariaHidden: 'true' });
  void importScript<typeof import('../../Content/web/content')>(device.address('/content.js')).then((content) =>
    content.drawAsset(canvas, fromBase64(asset.bytes)),
  );
  return canvas;
}

function buyButton(item: string, title: string, credits: number, conditions: string): HTMLElement {
  const buy = async () => {
    const order = await askOnce<Order>('buy', { item, credits });
    if (order.state === 'Refunded') throw new Error(`${order.note} You have your credits back.`);
  };
  const question = `Buy “${title}” for ${price(credits, shop.terms)}?`;
  const confirm = () => confirmThen(question, conditions, 'Buy now', () => run(buy, `You have bought “${title}”.`));
  if (credits > shop.balances.spendable)
    return h('p', {}, `${price(credits, shop.terms)}. `, h('a', { href: `account${location.search}` }, 'Get credits'));
  return button(credits ? `Buy for ${price(credits, shop.terms)}` : 'Get it free', confirm, { className: 'primary' });
}

function ownerControls(owned: Order): Cell[] {
  const { id: order, stars: given, isReturnable } = owned;
  const returnOrder = () => run(() => ask('return', { order }), 'You have your credits back.');
  const star = (stars: number) =>
    button(stars <= given ? '★' : '☆', () => run(() => ask('rate', { order, stars }), 'Thank you for rating.'), {
      ariaLabel: `Rate ${stars} of 5`,
      ariaPressed: `${stars === given}`,
    });
  return [
    h('div', { className: 'stars' }, ...[1, 2, 3, 4, 5].map(star)),
    isReturnable && button('Return', () => confirmThen(...returnConfirmation(owned), returnOrder)),
  ];
}

function selling({ asset: { id: item, name }, listing }: AssetView): Cell[] {
  const [isListed, credits] = [listing?.state === 'ForSale', listing?.price ?? 0];
  return [
    field('Price in credits', between(0, shop.terms.listingPriceMax, credits), isListed ? 'Change' : 'List', (value) =>
      run(() => ask('list', { item, credits: Number(value) }), `“${name}” is listed.`),
    ),
    isListed && button('Withdraw', () => run(() => ask('withdraw', { item, credits }), 'Its buyers keep it.')),
  ];
}
