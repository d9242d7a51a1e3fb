// /modules/hosts/installed.js: stores the game as soon as a player installs it.
import { keepOffline } from './offline';

const keep = () => void keepOffline(import.meta.url.replace(/modules\/hosts\/installed\.js.*$/, ''));

addEventListener('appinstalled', keep);
if (!matchMedia('(display-mode: browser)').matches) keep();
