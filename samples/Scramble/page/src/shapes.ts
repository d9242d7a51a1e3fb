import * as THREE from 'three';
import { mergeGeometries } from 'three/addons/utils/BufferGeometryUtils.js';
import { INK } from './themes';

/** Each is one unit wide. A bead is a ball with fewer triangles. */
const SHAPES = {
  ball: new THREE.SphereGeometry(0.5, 16, 10),
  bead: new THREE.SphereGeometry(0.5, 9, 6),
  box: new THREE.BoxGeometry(),
  capsule: new THREE.CapsuleGeometry(0.5, 0.4, 6, 16),
  cone: new THREE.ConeGeometry(0.5, 1, 12),
  ring: new THREE.TorusGeometry(0.42, 0.08, 6, 24),
  smile: new THREE.TorusGeometry(0.4, 0.13, 5, 8, Math.PI).rotateZ(Math.PI),
  tube: new THREE.CylinderGeometry(0.5, 0.5, 1, 14),
};

type Triple = [number, number, number];
export type Part = [keyof typeof SHAPES, THREE.ColorRepresentation, size: Triple | number, at: Triple, turn?: Triple];

/** Makes one geometry with vertex colours, so a whole model takes one draw call. */
export function merge(parts: Part[]) {
  return mergeGeometries(
    parts.map(([shape, colour, size, at, turn = [0, 0, 0]]) => {
      const matrix = new THREE.Matrix4().makeRotationFromEuler(new THREE.Euler(...turn)).setPosition(...at);
      matrix.scale(Array.isArray(size) ? new THREE.Vector3(...size) : new THREE.Vector3().setScalar(size));
      const geometry = new THREE.BufferGeometry().copy(SHAPES[shape]).applyMatrix4(matrix);
      return fill(geometry, 'color', new THREE.Color(colour).toArray());
    }),
  );
}

/** Gives all vertices the same value. */
export function fill(geometry: THREE.BufferGeometry, name: string, value: number[]) {
  const values = new Float32Array(geometry.attributes.position!.count * value.length);
  for (let i = 0; i < values.length; i++) values[i] = value[i % value.length]!;
  return geometry.setAttribute(name, new THREE.BufferAttribute(values, value.length));
}

const MATTE = new THREE.MeshLambertMaterial({ vertexColors: true });
export const model = (parts: Part[]) => new THREE.Mesh(merge(parts), MATTE);

export const range = <Item>(length: number, make: (i: number) => Item[]) =>
  Array.from({ length }, (_, i) => make(i)).flat();

/** The parts for the left side, and for the right. */
export const pair = (make: (side: number) => Part[]) => [...make(-1), ...make(1)];

export const tint = (colour: string, share: number) => new THREE.Color(colour).lerp(new THREE.Color('white'), share);

/** Outlined text, on a texture that is four times as wide as it is high. */
export function lettering(text: string, colour = 'white') {
  const canvas = Object.assign(document.createElement('canvas'), { width: 512, height: 128 });
  const pen = canvas.getContext('2d')!;
  Object.assign(pen, { font: '700 92px "Fredoka Variable", sans-serif', textAlign: 'center', lineJoin: 'round' });
  Object.assign(pen, { lineWidth: 20, strokeStyle: INK, fillStyle: colour });
  pen.strokeText(text, 256, 94, 490);
  pen.fillText(text, 256, 94, 490);
  return Object.assign(new THREE.CanvasTexture(canvas), { colorSpace: THREE.SRGBColorSpace });
}
