// Synthesized sounds. Each is a list of notes: [wave, from Hz, to Hz, seconds, volume, delay in seconds].
const jingle = (...pitches) => pitches.map((hz, i) => ['triangle', hz, hz, 0.25, 0.3, i * 0.1]);
const SOUNDS = {
  shot: [
    ['square', 900, 140, 0.09, 0.08],
    ['noise', 5000, 800, 0.06, 0.15],
  ],
  launch: [['noise', 400, 3000, 0.35, 0.3]],
  blast: [
    ['noise', 1800, 60, 0.6, 0.7],
    ['sine', 120, 30, 0.4, 0.6],
  ],
  hit: [['sine', 1500, 1200, 0.05, 0.2]],
  hurt: [['sawtooth', 200, 70, 0.15, 0.25]],
  death: [['sawtooth', 400, 40, 0.45, 0.2]],
  kill: jingle(880, 1320),
  gain: jingle(523, 784, 1047),
  win: jingle(523, 659, 784, 1047, 1319),
  lose: jingle(392, 330, 262, 196),
};

let audio;
let noise;
let isMuted = false;

// Browsers allow sound only after a gesture.
for (const gesture of ['pointerup', 'keydown']) {
  addEventListener(gesture, (event) => {
    if (event.code === 'KeyM' && event.target.tagName !== 'INPUT') isMuted = !isMuted;
    audio ??= new AudioContext();
    audio.resume();
    if (noise) return;
    noise = audio.createBuffer(1, audio.sampleRate, audio.sampleRate);
    noise.copyToChannel(
      Float32Array.from({ length: noise.length }, () => 2 * Math.random() - 1),
      0,
    );
  });
}

/** Plays a sound whose source is `dx` and `dy` units from the listener. */
export function play(name, dx = 0, dy = 0) {
  const loudness = 0.6 * (1 - Math.hypot(dx, dy) / 16);
  if (audio?.state !== 'running' || isMuted || document.hidden || loudness <= 0) return;
  for (const [wave, fromHz, toHz, seconds, volume, delay = 0] of SOUNDS[name]) {
    const start = audio.currentTime + delay;
    const isNoise = wave === 'noise';
    const source = isNoise
      ? new AudioBufferSourceNode(audio, { buffer: noise })
      : new OscillatorNode(audio, { type: wave });
    const tone = isNoise ? source.connect(new BiquadFilterNode(audio)) : source;
    const envelope = new GainNode(audio);
    tone.frequency.setValueAtTime(fromHz, start).exponentialRampToValueAtTime(toHz, start + seconds);
    envelope.gain.setValueAtTime(volume * loudness, start).exponentialRampToValueAtTime(0.001, start + seconds);
    tone
      .connect(envelope)
      .connect(new StereoPannerNode(audio, { pan: dx / 16 }))
      .connect(audio.destination);
    source.start(start);
    source.stop(start + seconds);
  }
}
