import {
  BufferGeometry,
  Color,
  DataTexture,
  DoubleSide,
  Float32BufferAttribute,
  LinearFilter,
  Mesh,
  ShaderMaterial,
  type Vector3,
} from 'three';
import type { Panorama, Scenery } from '/modules/photos.js';
import { SIZE } from './mesher';

/** With a panorama, the device draws only this many chunks in each direction: at least 32 blocks. */
export const NEAR_CHUNKS = 2;
/** The panorama begins inside the area that the device draws, so that no gap opens while the player walks. */
const NEAR_BLOCKS = 24;
const FACE_PIXELS = 320;
/** The faces are this far from the eye of the panorama, which is about right for the hills behind the near chunks. */
const FACE_BLOCKS = 80;
/** A new panorama is requested after this many blocks or milliseconds. */
const RENEW_BLOCKS = 6;
const RENEW_MS = 30_000;
/** Beyond this distance from its viewpoint, a panorama is too distorted to show. */
const USABLE_BLOCKS = 40;
/** The shortest time between requests, which keeps them within the player's budget, and the wait after a refusal. */
const INTERVAL_MS = 2_000;
const RETRY_MS = 5_000;

/** The haze that helpers trace, in sRGB: the horizon of `ArenaPhotos.Light`. */
const TRACED_HAZE = new Color(0.55, 0.72, 0.86).convertLinearToSRGB();

/** The corners of the faces, as x and z. */
const CORNERS = [
  [0, -1],
  [1, 0],
  [0, 1],
  [-1, 0],
] as const;

// At the greatest depth, like the sky: whatever the device draws covers it.
const VERTEX = /* glsl */ `
varying vec2 vUv;
void main() {
  vUv = uv;
  gl_Position = (projectionMatrix * modelViewMatrix * vec4(position, 1.0)).xyww;
}`;

// The pixels are sRGB already, which the screen expects.
const FRAGMENT = /* glsl */ `
uniform sampler2D faces;
uniform vec3 tint;
varying vec2 vUv;
void main() { gl_FragColor = texture2D(faces, vUv) * vec4(tint, 1.0); }`;

/** The land beyond the near chunks, as a panorama that helpers trace again as the player moves. */
export class DistantView {
  readonly mesh = new Mesh(
    new BufferGeometry(),
    new ShaderMaterial({
      vertexShader: VERTEX,
      fragmentShader: FRAGMENT,
      uniforms: { faces: { value: null }, tint: { value: new Color() } },
      side: DoubleSide,
      forceSinglePass: true,
      transparent: true,
      depthWrite: false,
    }),
  );
  /** How many panoramas have arrived, and why the last request failed. */
  count = 0;
  problem = '';
  private readonly scenery: Pick<Scenery, 'panorama'>;
  private shown: { distance: number; atMs: number } | null = null;
  private nextAtMs = 0;
  private nowMs = 0;

  constructor(scenery: Pick<Scenery, 'panorama'>) {
    this.scenery = scenery;
    this.mesh.frustumCulled = false;
    // Before water and glass.
    this.mesh.renderOrder = -1;
  }

  /**
   * Call it once per frame. `distance` is the view distance in chunks, or 0 if no help is wanted. Returns the distance
   * that the panorama covers, or 0 if there is none to show.
   */
  update(eye: Vector3, eyeHeight: number, distance: number, nowMs: number): number {
    this.nowMs = nowMs;
    const moved = eye.distanceTo(this.mesh.position);
    if (distance <= NEAR_CHUNKS || moved > USABLE_BLOCKS) this.shown = null;
    const { shown } = this;
    const isFresh = shown?.distance === distance && moved < RENEW_BLOCKS && nowMs - shown.atMs < RENEW_MS;
    if (distance > NEAR_CHUNKS && !isFresh && nowMs >= this.nextAtMs) void this.request(eyeHeight, distance);
    this.mesh.visible = shown !== null;
    return shown?.distance ?? 0;
  }

  /** Panoramas are traced by daylight. This tints them so that their haze has the colour of the scene's fog. */
  matchFog(fog: Color): void {
    const tint = (this.mesh.material.uniforms['tint']!.value as Color).copyLinearToSRGB(fog);
    tint.r /= TRACED_HAZE.r;
    tint.g /= TRACED_HAZE.g;
    tint.b /= TRACED_HAZE.b;
  }

  private async request(eyeHeight: number, distance: number): Promise<void> {
    this.nextAtMs = Infinity;
    const atMs = this.nowMs;
    try {
      this.show(
        await this.scenery.panorama({ eyeHeight, near: NEAR_BLOCKS, far: distance * SIZE, width: FACE_PIXELS }),
      );
      this.shown = { distance, atMs };
      this.count++;
      this.problem = '';
      this.nextAtMs = atMs + INTERVAL_MS;
    } catch (error) {
      this.problem = (error as Error).message;
      this.nextAtMs = this.nowMs + RETRY_MS;
    }
  }

  private show({ x, y, z, up, down, width, height, pixels }: Panorama): void {
    const [positions, uvs]: [number[], number[]] = [[], []];
    for (let face = 0; face < CORNERS.length; face++) {
      // Two triangles. Half a pixel is left out at the top and bottom, where the next face would bleed in.
      for (const corner of [0, 1, 2, 2, 1, 3]) {
        const [right, low] = [corner & 1, corner >> 1];
        const [cornerX, cornerZ] = CORNERS[(face + right) % CORNERS.length]!;
        positions.push(cornerX, low ? -down : up, cornerZ);
        uvs.push(right, (face * height + (low ? height - 0.5 : 0.5)) / (CORNERS.length * height));
      }
    }
    const { mesh } = this;
    mesh.geometry.dispose();
    mesh.geometry = new BufferGeometry()
      .setAttribute('position', new Float32BufferAttribute(positions, 3))
      .setAttribute('uv', new Float32BufferAttribute(uvs, 2));
    mesh.position.set(x, y, z);
    mesh.scale.setScalar(FACE_BLOCKS);
    const texture = new DataTexture(pixels, width, CORNERS.length * height);
    texture.magFilter = texture.minFilter = LinearFilter;
    texture.needsUpdate = true;
    const faces = mesh.material.uniforms['faces'] as { value: DataTexture | null };
    faces.value?.dispose();
    faces.value = texture;
  }
}
