import { $, local } from './dom';

/** A tone that glides between two frequencies. */
type Tone = [type: OscillatorType, fromHz: number, toHz: number, seconds: number, delaySeconds?: number];

/** The frequency of a note, in semitones above middle C. */
const hz = (note: number) => 261.63 * 2 ** (note / 12);
const tune = (gap: number, ...notes: number[]) =>
  notes.map((note, i): Tone => ['triangle', hz(note), hz(note), i === notes.length - 1 ? 0.6 : 0.2, i * gap]);

const SOUNDS = {
  jump: [['sine', 280, 680, 0.16]],
  land: [['sine', 170, 60, 0.1]],
  shove: [['sawtooth', 420, 90, 0.16]],
  shoved: [
    ['square', 190, 55, 0.14],
    ['sine', 900, 350, 0.35, 0.05],
  ],
  bounce: [
    ['sine', 110, 880, 0.45],
    ['triangle', 165, 1320, 0.35, 0.04],
  ],
  fall: [
    ['sine', 700, 90, 0.4],
    ['sine', 160, 520, 0.12, 0.3],
  ],
  checkpoint: tune(0.08, 12, 16, 19),
  finish: tune(0.1, 7, 12, 16, 19, 16, 24),
  crown: tune(0.15, 7, 7, 7, 12, 16, 12, 16, 19, 24),
  count: [['triangle', hz(7), hz(7), 0.3]],
  go: tune(0, 12, 19),
  whistle: tune(0.13, 19, 16, 12),
} satisfies Record<string, Tone[]>;

/** Four bars of eighth notes. A dash is a rest. */
const MELODY = '12 - 16 19 - 16 14 12  9 - 12 16 - 12 14 -  17 - 16 12 - 9 12 14  19 - 14 11 - 14 7 -'.split(/ +/);
const BASS = [-24, -27, -19, -17];
const EIGHTH_SECONDS = 0.22;

let audio: AudioContext | undefined;
let isMuted = local.muted === 'true';
let [eighth, eighthAt] = [0, 0];

export function play(name: keyof typeof SOUNDS, volume = 1) {
  for (const tone of SOUNDS[name]) sound(tone, 0.25 * volume);
}

function sound([type, fromHz, toHz, seconds, delaySeconds = 0]: Tone, volume: number) {
  if (audio?.state !== 'running' || isMuted || document.hidden || volume < 0.005) return;
  const [tone, gain, start] = [
    new OscillatorNode(audio, { type }),
    new GainNode(audio),
    audio.currentTime + delaySeconds,
  ];
  // These two waves sound much louder than the others.
  const peak = type === 'square' || type === 'sawtooth' ? volume / 3 : volume;
  tone.frequency.setValueAtTime(fromHz, start).exponentialRampToValueAtTime(toHz, start + seconds);
  gain.gain.setValueAtTime(0, start).linearRampToValueAtTime(peak, start + 0.008);
  gain.gain.exponentialRampToValueAtTime(peak / 50, start + seconds);
  tone.connect(gain).connect(audio.destination);
  tone.start(start);
  tone.stop(start + seconds);
}

/** Schedules the music slightly ahead, so that a slow frame does not delay it. The melody rests every third time. */
setInterval(() => {
  if (!audio) return;
  for (eighthAt = Math.max(eighthAt, audio.currentTime); eighthAt < audio.currentTime + 0.3; eighth++) {
    const [delay, note] = [eighthAt - audio.currentTime, Number(MELODY[eighth % 32])];
    const bass = hz(BASS[(eighth >> 3) % 4]! + 12 * (eighth % 2));
    sound(['triangle', bass, bass, 0.25, delay], 0.09);
    if (eighth % 2 === 0) sound(['sine', 140, 45, 0.1, delay], 0.09);
    if (note && eighth % 96 < 64) sound(['square', hz(note), hz(note), 0.28, delay], 0.05);
    eighthAt += EIGHTH_SECONDS;
  }
}, 100);

// Browsers allow sound only after a gesture.
for (const type of ['pointerup', 'keydown']) addEventListener(type, () => void (audio ??= new AudioContext()).resume());

$('#mute').setAttribute('aria-pressed', `${isMuted}`);
$('#mute').onclick = () => $('#mute').setAttribute('aria-pressed', (local.muted = `${(isMuted = !isMuted)}`));
