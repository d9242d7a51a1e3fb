import type { Point } from './facing';
import type { Settings } from './settings';

/** A tone, or filtered noise, that glides between two frequencies in Hz and fades. Times are in seconds. */
type Note = readonly [
  wave: OscillatorType | 'noise',
  from: number,
  to: number,
  length: number,
  gain: number,
  at?: number,
];

const melody = (wave: OscillatorType, step: number, length: number, gain: number, ...pitches: number[]): Note[] =>
  pitches.map((pitch, i) => [wave, pitch, pitch, length, gain, i * step]);

const SOUNDS = {
  step: [['noise', 520, 260, 0.08, 0.12]],
  dig: [['noise', 1500, 300, 0.16, 0.55]],
  place: [
    ['sine', 190, 90, 0.1, 0.45],
    ['noise', 900, 500, 0.05, 0.3],
  ],
  blast: [
    ['noise', 900, 50, 1.1, 1],
    ['sine', 90, 30, 0.7, 0.8],
  ],
  swing: [['noise', 700, 2600, 0.14, 0.25]],
  hit: [
    ['square', 210, 70, 0.11, 0.2],
    ['noise', 1800, 500, 0.08, 0.5],
  ],
  hurt: [['sawtooth', 300, 90, 0.28, 0.3]],
  slain: [['sawtooth', 520, 70, 0.4, 0.25]],
  bite: [0, 0.14, 0.28].map((at): Note => ['noise', 2200, 700, 0.06, 0.4, at]),
  bell: [...melody('sine', 0.35, 0.6, 0.2, 740, 740, 740), ...melody('sine', 0.35, 0.3, 0.08, 1776, 1776, 1776)],
  growl: [
    ['sawtooth', 82, 55, 0.7, 0.2],
    ['sawtooth', 87, 51, 0.7, 0.2],
  ],
  anvil: [
    ['sine', 1320, 1310, 0.5, 0.1],
    ['sine', 3170, 3150, 0.25, 0.05],
  ],
  voice: melody('triangle', 0.07, 0.09, 0.16, 330, 392, 294),
  chat: melody('sine', 0.07, 0.12, 0.15, 660, 880),
  coins: melody('square', 0.07, 0.22, 0.06, 988, 1319),
  progress: melody('triangle', 0.08, 0.2, 0.2, 587, 784),
  fanfare: melody('triangle', 0.12, 0.5, 0.24, 523, 659, 784, 1047),
  dawn: melody('sine', 0.3, 1.2, 0.16, 392, 494, 587, 784),
  dusk: melody('triangle', 0.55, 1.5, 0.28, 220, 208, 147),
  bird: [0, 0.13, 0.26].map((at): Note => ['sine', 2500 + at * 1500, 3500, 0.08, 0.05, at]),
  cricket: melody('sine', 0.06, 0.04, 0.03, 4300, 4300, 4300, 4300),
} satisfies Record<string, readonly Note[]>;

export type SoundName = keyof typeof SOUNDS;

/** The maximum distance at which a sound is audible, in blocks. */
const HEARD_BLOCKS = 36;
const NOTES_MAX = 32;
/** A blast changes hundreds of blocks at once, and each of them asks for the same sound. */
const REPEAT_S = 0.06;
const SILENT = 0.0001;

/** How loud a sound is, from 0 to 1, and its stereo position, from -1 (left) to 1. */
export function hear(ear: Point, yaw: number, at: Point): { gain: number; pan: number } {
  const [dx, dz] = [at.x - ear.x, at.z - ear.z];
  const distance = Math.hypot(dx, at.y - ear.y, dz);
  return {
    gain: Math.max(0, 1 - distance / HEARD_BLOCKS) ** 2,
    pan: (dx * Math.cos(yaw) - dz * Math.sin(yaw)) / Math.max(2, distance),
  };
}

/** Synthesises the game's sounds. It is silent until the first key or touch, as browsers demand. */
export class Sound {
  /** How many sounds have been played. */
  played = 0;
  private context: AudioContext | null = null;
  private noise: AudioBuffer | null = null;
  private notes = 0;
  private readonly lastAt = new Map<SoundName, number>();
  private readonly settings: Settings;
  private readonly ear: Point;
  private readonly view: { readonly yaw: number };

  /** It reads `ear` and `view` whenever it plays. */
  constructor(settings: Settings, ear: Point, view: { readonly yaw: number }) {
    [this.settings, this.ear, this.view] = [settings, ear, view];
    if (typeof AudioContext === 'undefined') return;
    for (const type of ['keydown', 'pointerup']) addEventListener(type, () => this.wake(), true);
    if (navigator.userActivation?.hasBeenActive) this.wake();
  }

  /** Plays a sound at a position, or without spatial effects if there is none. */
  play(name: SoundName, at?: Point): void {
    const { context, settings } = this;
    if (context?.state !== 'running' || settings.isMuted || document.hidden || this.notes >= NOTES_MAX) return;
    const { gain, pan } = at ? hear(this.ear, this.view.yaw, at) : { gain: 1, pan: 0 };
    const volume = gain * settings.volume ** 2;
    if (volume < 0.005 || context.currentTime - (this.lastAt.get(name) ?? -1) < REPEAT_S) return;
    this.lastAt.set(name, context.currentTime);
    this.played++;
    const side = new StereoPannerNode(context, { pan });
    side.connect(context.destination);
    // Vary the pitch, so that repeated sounds are not identical.
    const pitch = at ? 0.92 + Math.random() * 0.16 : 1;
    for (const note of SOUNDS[name]) this.start(context, note, pitch, volume).connect(side);
  }

  private start(context: AudioContext, note: Note, pitch: number, volume: number): AudioNode {
    const [wave, from, to, length, gain, at = 0] = note;
    const begin = context.currentTime + at;
    const source =
      wave === 'noise'
        ? new AudioBufferSourceNode(context, { buffer: this.noise, loop: true })
        : new OscillatorNode(context, { type: wave });
    const tuned = source instanceof OscillatorNode ? source : new BiquadFilterNode(context);
    if (tuned !== source) source.connect(tuned);
    tuned.frequency.setValueAtTime(from * pitch, begin).exponentialRampToValueAtTime(to * pitch, begin + length);
    const envelope = new GainNode(context, { gain: 0 });
    envelope.gain
      .setValueAtTime(0, begin)
      .linearRampToValueAtTime(gain * volume, begin + 0.008)
      .exponentialRampToValueAtTime(SILENT, begin + 2 * length);
    this.notes++;
    source.onended = () => this.notes--;
    source.start(begin);
    source.stop(begin + 2 * length);
    return tuned.connect(envelope);
  }

  private wake(): void {
    if (this.settings.isMuted) return;
    if (!this.context) {
      this.context = new AudioContext();
      this.noise = this.context.createBuffer(1, this.context.sampleRate, this.context.sampleRate);
      this.noise.getChannelData(0).forEach((_, i, samples) => (samples[i] = Math.random() * 2 - 1));
    }
    if (this.context.state !== 'running') this.context.resume().catch(() => {});
  }
}
