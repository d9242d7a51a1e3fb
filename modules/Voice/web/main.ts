// The script `/modules/voice.js`; voice.d.ts documents it.
export { voiceControl } from './control';
export { Voice } from './voice';
