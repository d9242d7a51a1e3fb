let banner: HTMLElement | null = null;

/** Shows the connection status at the bottom of a page that has no status display of its own. Empty text hides it. */
export function showBanner(text: string, forMs?: number): void {
  if (!text || !globalThis.document) {
    banner?.remove();
    banner = null;
    return;
  }
  banner ??= document.body.appendChild(document.createElement('p'));
  banner.role = 'status';
  // Set the style through the CSS object model, which the content security policy allows.
  Object.assign(banner.style, {
    position: 'fixed',
    inset: 'auto 1rem 1rem',
    margin: '0 auto',
    width: 'fit-content',
    padding: '0.5rem 0.9rem',
    borderRadius: '0.5rem',
    background: '#222',
    color: '#fff',
    font: '0.9rem system-ui, sans-serif',
    zIndex: '2147483647',
  });
  banner.textContent = text;
  if (forMs) setTimeout(() => banner?.textContent === text && showBanner(''), forMs);
}
