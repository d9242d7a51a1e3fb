// Gives an engine's page the game's name, icon and colour, from its web app manifest (docs/guides/look.md).
import { send } from '../interop/http';
import { h } from './dom';

/** Below this OKLCH lightness, a game is dark, and its pages are dark whatever the system prefers. */
const DARK_LIGHTNESS = 0.35;
/** From this OKLCH chroma on, a colour tints the pages fully. Dark backgrounds have very little. */
const FULL_CHROMA = 0.02;

export interface Brand {
  name: string;
  /** An address; empty without an icon. */
  icon: string;
}

/** Sets the page's colours, and returns the game's name and icon. Without a manifest, it keeps the defaults. */
export async function loadBrand(): Promise<Brand> {
  const manifest = (await send('app.webmanifest')
    .then((answer) => answer.json())
    .catch(() => null)) as { name?: unknown; theme_color?: unknown; icons?: { src?: unknown }[] } | null;
  const textOf = (value: unknown) => (typeof value === 'string' ? value : '');
  applyColour(textOf(manifest?.theme_color));
  return { name: textOf(manifest?.name) || 'Game', icon: textOf(manifest?.icons?.[0]?.src) };
}

/** Also puts the game's name into the title, and a copy of the link `#back` at the start of the header. */
export async function showBrand(): Promise<Brand> {
  const brand = await loadBrand();
  const icon = h('img', { alt: '', onerror: () => icon.remove(), src: brand.icon });
  const { href } = document.querySelector<HTMLAnchorElement>('#back')!;
  document.querySelector('header')!.prepend(h('a', { className: 'brand', href }, icon, brand.name));
  document.title += ` · ${brand.name}`;
  return brand;
}

/** The browser parses the colour, and only two numbers reach the style sheet. */
function applyColour(colour: string): void {
  const root = document.documentElement;
  const probe = root.appendChild(h('i'));
  probe.style.color = colour;
  if (probe.style.color) probe.style.color = `color-mix(in oklch, ${getComputedStyle(probe).color} 100%, #000)`;
  const parts = probe.style.color && /^oklch\((\S+) (\S+) ([^ )]+)/.exec(getComputedStyle(probe).color);
  probe.remove();
  // A grey has the hue "none".
  const [lightness = 1, chroma, hue] = parts ? parts.slice(1).map((part) => Number(part) || 0) : [];
  if (chroma !== undefined) {
    root.style.setProperty('--hue', `${hue}`);
    root.style.setProperty('--tint', `${Math.min(1, chroma / FULL_CHROMA)}`);
  }
  root.dataset['theme'] = lightness < DARK_LIGHTNESS ? 'dark' : 'system';
}
