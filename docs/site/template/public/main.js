// Adds Pagefind's search dialog, and the game on the first page. docfx calls `start` on every page.
const inSite = (path) => new URL(`../${path}`, import.meta.url).href;
const add = (tag, properties) => document.head.append(Object.assign(document.createElement(tag), properties));

export default {
  iconLinks: [{ icon: 'robot', href: inSite('llms.txt'), title: 'llms.txt, for coding assistants' }],
  start() {
    add('link', { rel: 'stylesheet', href: inSite('pagefind/pagefind-component-ui.css') });
    // As a classic script, it finds the index beside itself, at any path.
    add('script', { src: inSite('pagefind/pagefind-component-ui.js') });
    // Outside the menu, which is collapsed on a phone.
    document
      .querySelector('.navbar-brand')
      .insertAdjacentHTML('afterend', '<div id="find"><pagefind-modal-trigger></pagefind-modal-trigger></div>');
    document.body.append(document.createElement('pagefind-modal'));
    document.querySelectorAll('article img[src$="football.gif"]').forEach(offerFootball);
  },
};

/** Puts a button on the picture of the game. Nothing of the game loads before a click. */
function offerFootball(picture) {
  const place = Object.assign(picture.closest('p'), { id: 'football' });
  const button = Object.assign(document.createElement('button'), {
    className: 'btn btn-primary btn-lg',
    textContent: 'Play it here',
  });
  button.onclick = () => {
    const frame = Object.assign(document.createElement('iframe'), {
      src: inSite('football/index.html?name=You&host=device'),
      title: 'Football',
      onload: () => frame.focus(),
    });
    place.replaceChildren(frame, 'The server of this match runs in your browser.');
    frame.scrollIntoView({ block: 'center' });
  };
  place.append(button);
}
