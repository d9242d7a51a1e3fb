import { resize } from 'egregore/three';
import * as THREE from 'three';
import { $, reducedMotion, write } from './dom';
import { paint, uniforms } from './paint';
import type { Theme } from './themes';

export const SEA_Y = -6;
const PIXELS_MAX = 2_500_000;
const SLOW_FRAME_MS = 24;

const canvas = $<HTMLCanvasElement>('canvas');
canvas.addEventListener('webglcontextcreationerror', () =>
  write('#problem', 'This game needs a browser with WebGL 2.'),
);
const renderer = new THREE.WebGLRenderer({ canvas, antialias: true });
export const camera = new THREE.PerspectiveCamera(55, 1, 0.5, 400);
export const scene = new THREE.Scene();

const fog = (scene.fog = new THREE.Fog('white', 35, 190));
const sun = new THREE.DirectionalLight('#fff6e6', 1.35);
sun.position.set(0.45, 1, 0.6);
const sea = new THREE.Mesh(new THREE.PlaneGeometry(1200, 900, 12, 9).rotateX(-Math.PI / 2), paint('white', 'sea'));
sea.position.set(150, SEA_Y, -60);
const sky = new THREE.Mesh(
  new THREE.SphereGeometry(300, 16, 48),
  new THREE.MeshBasicMaterial({ vertexColors: true, side: THREE.BackSide, fog: false }),
);
scene.add(sky, sea, sun, new THREE.HemisphereLight('white', '#b79be6', 2.1));

let [pixelRatio, slowFrames, renderedMs] = [1, 0, 0];

export function setAir(air: Theme['air']) {
  fog.color.set(air.horizon);
  sea.material.color.set(air.sea);
  const [points, top] = [sky.geometry.attributes.position!, new THREE.Color(air.sky)];
  const colourAt = (y: number) => fog.color.clone().lerp(top, Math.sqrt(THREE.MathUtils.clamp(y / 110, 0, 1)));
  const colours = Array.from({ length: points.count }, (_, i) => colourAt(points.getY(i)).toArray());
  sky.geometry.dispose();
  sky.geometry.setAttribute('color', new THREE.Float32BufferAttribute(colours.flat(), 3));
  // Each course starts sharp again, in case the device was only busy.
  pixelRatio = Math.min(devicePixelRatio, 2);
}

export function render() {
  const nowMs = performance.now();
  slowFrames = Math.max(0, slowFrames + (nowMs - renderedMs > SLOW_FRAME_MS ? 1 : -1));
  renderedMs = nowMs;
  if (slowFrames > 30) [pixelRatio, slowFrames] = [Math.max(1, 0.8 * pixelRatio), 0];
  // A phone that is held upright must still show the width of the course.
  camera.fov = innerWidth < innerHeight ? 76 : 55;
  resize(renderer, camera, Math.min(pixelRatio, Math.sqrt(PIXELS_MAX / (innerWidth * innerHeight))));
  uniforms.time.value = reducedMotion.matches ? 0 : nowMs / 1000;
  sky.position.copy(camera.position);
  renderer.render(scene, camera);
}
