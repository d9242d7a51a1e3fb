// `egregore dev` adds this script to each of the game's pages. It follows the edits, and shows problems.
// It is a classic script, so that it runs before the page's own.
(() => {
  const [VERSION, RULES] = '$VERSION'.split(' ');
  const RETRY_MS = 50;
  const RETRY_MS_MAX = 2000;
  const NOTICE_MS = 10_000;
  const KEY = 'egregore.dev.key';
  const STYLE = `
    section { position: fixed; inset: auto 0 0; z-index: 2147483647; box-sizing: border-box; max-height: 70vh;
      max-width: 60rem; margin: auto; padding: 1rem 1.25rem; overflow: auto; border-top: 4px solid #ff6b6b;
      border-radius: 8px 8px 0 0; background: #181a20; color: #eef; font: 15px/1.45 system-ui, sans-serif;
      text-align: start; user-select: text; box-shadow: 0 0 24px #0008 }
    section[role=status] { border-color: #6bc5ff }
    h2 { margin: 0; font-size: 1em; &::first-letter { text-transform: uppercase } }
    pre { margin: .5rem 0 .75rem; white-space: pre-wrap; overflow-wrap: anywhere; font: 13px/1.5 ui-monospace, monospace }
    button { margin-right: .5rem; padding: .5rem 1rem; border: 1px solid #667; border-radius: 6px; background: #2a2e3a;
      color: inherit; font: inherit; cursor: pointer }`;

  const address = new URL('socket', document.currentScript.src.replace(/^http/, 'ws'));
  const host = document.createElement('egregore-dev');
  const root = host.attachShadow({ mode: 'open' });
  root.adoptedStyleSheets = [new CSSStyleSheet()];
  root.adoptedStyleSheets[0].replaceSync(STYLE);
  let [socket, shown, failures] = [null, '', 0];
  /** The server's last state, and the first failure of the current rules in this page. */
  let [latest, failure] = [{}, null];
  /** Whether the server has accepted the operator's key, and the request that waits for that. */
  let [hasKey, waiting] = [false, null];

  /** The engine sets `world`, and `prepareReload`, which lets the reloaded page skip its title screen. */
  const dev = (window.egregoreDev = { rules: Number(RULES), send });

  dev.fail = (text) => {
    failure ??= { title: 'The rules have failed in this browser.', text };
    show(latest);
  };

  /** Wraps a function of .NET, because the page or the engine may catch what it throws. */
  dev.watch =
    (method) =>
    (...given) => {
      try {
        return method(...given);
      } catch (error) {
        dev.fail(`${error.message ?? error}`);
        throw error;
      }
    };

  // Frames of one tab share their sessionStorage, but each player needs its own.
  if (frameElement?.playerStorage)
    Object.defineProperty(window, 'sessionStorage', { value: frameElement.playerStorage });

  addEventListener('keydown', ({ key }) => key === 'Escape' && host.remove());
  if (location.hash.startsWith('#key=')) storeKey(location.hash);
  connect();

  function storeKey(link) {
    localStorage.setItem(KEY, link.replace(/.*#key=/, '').trim());
  }

  function send(request) {
    if (hasKey) return socket.send(JSON.stringify(request));
    const link = prompt("This needs the operator's key. Paste it, or a link with #key= that egregore dev has printed.");
    if (!link) return;
    storeKey(link);
    waiting = request;
    socket.close();
  }

  function connect() {
    address.searchParams.set('key', localStorage.getItem(KEY) ?? '');
    socket = new WebSocket(address);
    socket.onmessage = ({ data }) => follow(JSON.parse(data));
    socket.onclose = () => setTimeout(connect, Math.min(RETRY_MS * Math.max(1, ++failures - 40), RETRY_MS_MAX));
  }

  function follow(state) {
    failures = 0;
    hasKey = state.hasKey;
    const request = waiting;
    waiting = null;
    if (request) send(request);
    if (dev.onState) return dev.onState(state, show);
    const hasNewRules = state.rules !== dev.rules;
    dev.rules = state.rules;
    if (hasNewRules) failure = null;
    // A world that runs .NET replaces its rules when it connects again, which this event makes it do at once.
    if (hasNewRules) dispatchEvent(new Event('online'));
    const replacesRules = dev.world?.hasRuntime && !dev.world.host && dev.world.status !== 'refused';
    if (state.version !== VERSION || (hasNewRules && !replacesRules)) {
      socket.onmessage = null;
      dev.prepareReload?.();
      location.reload();
    } else show((latest = frameElement?.playerStorage ? {} : state));
  }

  function show({ problem, exception, notice }) {
    const { title, text, offersReset } = problem ?? exception ?? failure ?? { text: notice };
    if (shown === text) return;
    shown = text;
    if (!text) return host.remove();
    const element = (name, properties) => Object.assign(document.createElement(name), properties);
    const panel = element('section', { role: title ? 'alert' : 'status' });
    if (title) panel.append(element('h2', { textContent: title }));
    panel.append(
      element('pre', { textContent: text }),
      element('button', { textContent: 'Close', onclick: () => host.remove() }),
    );
    if (offersReset)
      panel.append(
        element('button', { textContent: 'Start with empty data', onclick: () => dev.send({ reset: true }) }),
      );
    root.replaceChildren(panel);
    // A modal dialog of the page would cover it, and make it inert.
    (document.querySelector('dialog:modal') ?? document.documentElement).append(host);
    if (!title) setTimeout(() => shown === text && host.remove(), NOTICE_MS);
  }
})();
