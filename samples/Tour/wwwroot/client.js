// Runs in a frame, and hands its copy of the engine's client to the scene. See `openClient` in ui.js.
import * as content from './content.js';
import { join, load } from './egregore.js';

/** The client accepts only arrays that its own frame has made. */
const decodeBase64 = (text) => Uint8Array.from(atob(text), (character) => character.charCodeAt(0));

// An unplugged machine says no goodbye.
addEventListener('pagehide', (event) => window.isUnplugged && event.stopImmediatePropagation());

window.client = { join, load, decodeBase64, ...content };
