// /modules/ui.js: ready-made parts for a game's page. public/modules/ui.d.ts documents them.
import { h } from '../ui/dom';
import css from './widgets.css?inline';

export { linkSwitch } from '../ui/strangers';
export { chatBox } from './chat';
export { pingBadge } from './ping';
export { startScreen } from './start';
export { steering } from './steering';

// First, so that the page's own rules win.
document.head.prepend(h('style', { textContent: css }));
