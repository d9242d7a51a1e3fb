import {
  BoxGeometry,
  Color,
  DirectionalLight,
  EdgesGeometry,
  Fog,
  HemisphereLight,
  LineBasicMaterial,
  LineSegments,
  NearestMipmapNearestFilter,
  PerspectiveCamera,
  PCFShadowMap,
  Scene,
  Vector3,
  WebGLRenderer,
} from 'three';
import type { Player } from '/egregore.js';
import type { Scenery } from '/modules/photos.js';
import { AIM_BLOCKS, aimedBlock, aimedBody, type AimedBlock, type Ray } from './aim';
import { APPEARANCES, type BlockKind } from './blocks';
import type { BodyTrack } from './bodies';
import type { Body } from './body';
import { BodyMesh } from './bodyMesh';
import { ChunkField, type ChunkSource } from './chunks';
import { Daylight } from './daylight';
import { DistantView, NEAR_CHUNKS } from './distant';
import { probeGraphics } from './graphics';
import { NIGHT, terrainMaterial, tileTexture } from './material';
import { People } from './people';
import type { QualityLevel } from './quality';
import { Sky } from './sky';

const FIELD_OF_VIEW = 72;
/** The eye's height above the feet, in blocks: `MovementLimits.EyeHeight`. */
const EYE_HEIGHT = 1.62;
/** Matches the engine's `MoveFlags`. */
const GROUNDED = 1;
const SWIMMING = 2;
/** Half the side of the square around the player in which the sun casts shadows, in blocks. */
const SHADOW_BLOCKS = 44;
/** Camera shake from a blast: its range in blocks, its amplitude at the centre in blocks, and its duration. */
const SHAKE_BLOCKS_MAX = 28;
const SHAKE_BLOCKS = 0.16;
const SHAKE_FADE_S = 0.14;
const SHAKE_MIN = 0.002;
/**
 * The outline colours for a block and for a body, whose textures have dark edges, and the outline's distance from a
 * body, in blocks.
 */
const MARK_BLOCK = new Color(0x0b0f14);
const MARK_BODY = new Color(0xfff3cf);
const MARK_OFF = 0.015;
const WATER_FOG = new Color(0x1d4f78);

/** The 3D scene: terrain, sky, sun, figures, and the outline of the targeted object. */
export class WorldScene {
  readonly camera = new PerspectiveCamera(FIELD_OF_VIEW, 1, 0.08, 400);
  readonly daylight = new Daylight();
  readonly people = new People();
  readonly chunks: ChunkField;
  readonly distant: DistantView;
  /** The view distance in chunks while helpers trace the distant view; 0: the device wants no help. */
  helpedDistance = 0;
  readonly bodies: BodyMesh;
  /** The time spent on bodies in recent frames, in milliseconds. */
  bodiesMs = 0;
  /** The body under the crosshair, as last drawn; null if a block is nearer, or none is in reach. */
  aimed: BodyTrack | null = null;
  /** The block under the crosshair, within reach. */
  target: AimedBlock | null = null;
  readonly software: boolean;
  private readonly renderer: WebGLRenderer;
  private readonly scenery: Scenery;
  private readonly scene = new Scene();
  private readonly sky = new Sky(this.daylight);
  private readonly ambient = new HemisphereLight(0, 0, 1.75);
  private readonly sun = new DirectionalLight(0, 2.5);
  private readonly fog = new Fog(0, 40, 100);
  private readonly highlight: LineSegments<EdgesGeometry, LineBasicMaterial>;
  private readonly time = { value: 0 };
  private readonly reducedMotion: boolean;
  private readonly drawn: boolean;
  private viewDistance = 4;
  private stepUp = 0;
  private shake = 0;
  private lastY = NaN;
  private readonly eye = new Vector3();
  private readonly ray: Ray = { x: 0, y: 0, z: 0, dx: 0, dy: 0, dz: 0 };
  /** The block kinds that tint the view while the camera is inside them. */
  private readonly liquids: ReadonlySet<number>;

  /**
   * Throws if WebGL 2 is missing. If `drawn` is false, everything runs except the rendering itself, which allows
   * benchmarks on machines without a GPU.
   */
  constructor(
    canvas: HTMLCanvasElement,
    source: ChunkSource,
    scenery: Scenery,
    kinds: readonly BlockKind[],
    drawn = true,
  ) {
    this.scenery = scenery;
    this.distant = new DistantView(scenery);
    this.drawn = drawn;
    this.software = probeGraphics().software;
    // three's own context has an alpha channel, which the browser would blend with the page in every frame.
    const context = canvas.getContext('webgl2', {
      alpha: false,
      antialias: !this.software,
      powerPreference: 'high-performance',
    })!;
    this.renderer = new WebGLRenderer({ canvas, context });
    this.reducedMotion = matchMedia('(prefers-reduced-motion: reduce)').matches;
    this.renderer.shadowMap.type = PCFShadowMap;
    const texture = tileTexture();
    // With software rendering, filtering eight texels costs a quarter of the frame.
    if (this.software) texture.minFilter = NearestMipmapNearestFilter;
    else texture.anisotropy = 4;
    this.chunks = new ChunkField(
      source,
      kinds,
      { opaque: terrainMaterial(texture, this.time, false), translucent: terrainMaterial(texture, this.time, true) },
      Math.max(1, Math.min(3, (navigator.hardwareConcurrency || 2) - 1)),
    );
    this.bodies = new BodyMesh(texture, kinds, this.chunks);
    this.highlight = new LineSegments(
      new EdgesGeometry(new BoxGeometry(1.004, 1.004, 1.004)),
      new LineBasicMaterial({ color: MARK_BLOCK, transparent: true, opacity: 0.7 }),
    );
    this.highlight.visible = false;
    this.sun.shadow.bias = -0.0006;
    this.sun.shadow.normalBias = 0.05;
    const box = this.sun.shadow.camera;
    box.left = box.bottom = -SHADOW_BLOCKS;
    box.right = box.top = SHADOW_BLOCKS;
    box.near = 1;
    box.far = 220;
    this.scene.background = this.daylight.horizon;
    this.scene.fog = this.fog;
    this.scene.add(
      this.ambient,
      this.sun,
      this.sun.target,
      this.sky.mesh,
      this.distant.mesh,
      this.chunks.group,
      this.people.group,
      this.bodies.mesh,
      this.highlight,
      this.camera,
    );
    this.liquids = new Set(kinds.filter((k) => APPEARANCES[k.texture]?.liquid).map((k) => k.id));
    this.camera.rotation.order = 'YXZ';
  }

  /**
   * Applies the changed bodies. It also runs while the tab is hidden, so that nothing jumps when it becomes visible.
   */
  receive(bodies: readonly Body[], nowMs: number): void {
    const blast = this.bodies.receive(bodies, nowMs);
    if (!blast || this.reducedMotion) return;
    const near = 1 - Math.hypot(blast.x - this.eye.x, blast.y - this.eye.y, blast.z - this.eye.z) / SHAKE_BLOCKS_MAX;
    if (near > 0) this.shake = Math.max(this.shake, SHAKE_BLOCKS * near * Math.min(1, blast.count / 20));
  }

  setQuality(level: QualityLevel, viewDistance: number): void {
    this.viewDistance = viewDistance;
    this.sky.octaves = level.cloudOctaves;
    const shadows = level.shadowMap > 0;
    if (this.sun.castShadow !== shadows || this.sun.shadow.mapSize.x !== level.shadowMap) {
      this.renderer.shadowMap.enabled = shadows;
      this.sun.castShadow = shadows;
      this.sun.shadow.mapSize.set(level.shadowMap || 1, level.shadowMap || 1);
      this.sun.shadow.map?.dispose();
      this.sun.shadow.map = null;
    }
    this.renderer.setPixelRatio(Math.min(devicePixelRatio, level.pixelRatioMax));
    // Repeating pixels is cheaper than filtering them, but looks even only at an integer scale.
    const isRepeated = this.software && Number.isInteger(devicePixelRatio / this.renderer.getPixelRatio());
    this.renderer.domElement.style.imageRendering = isRepeated ? 'pixelated' : '';
    this.resize();
  }

  resize(): void {
    const { clientWidth, clientHeight } = this.renderer.domElement;
    this.renderer.setSize(clientWidth, clientHeight, false);
    this.camera.aspect = clientWidth / Math.max(1, clientHeight);
    // Give a tall, narrow screen enough horizontal field of view.
    this.camera.fov =
      this.camera.aspect < 1 ? Math.min(90, FIELD_OF_VIEW + (1 - this.camera.aspect) * 24) : FIELD_OF_VIEW;
    this.camera.updateProjectionMatrix();
  }

  /**
   * Draws the world from the first player's position. The yaw and pitch are passed separately, so that the camera turns
   * without waiting for a tick.
   */
  draw(players: readonly Player[], yaw: number, pitch: number, nowMs: number, deltaS: number): void {
    const me = players[0]!;
    const feetY = me.y;
    // Smooth the camera's rise when the player steps up.
    if (me.flags & GROUNDED && feetY - this.lastY > 0.2 && feetY - this.lastY < 1.1) this.stepUp += feetY - this.lastY;
    this.lastY = feetY;
    this.stepUp *= Math.exp(-deltaS * 14);
    this.eye.set(me.x, feetY + EYE_HEIGHT - this.stepUp, me.z);
    this.camera.position.copy(this.eye);
    this.camera.rotation.set(pitch, yaw, 0);
    if (this.shake > SHAKE_MIN) {
      this.shake *= Math.exp(-deltaS / SHAKE_FADE_S);
      this.camera.position.x += Math.sin(nowMs * 0.071) * this.shake;
      this.camera.position.y += Math.sin(nowMs * 0.093 + 1) * this.shake;
      this.camera.rotation.z = Math.sin(nowMs * 0.083 + 2) * this.shake * 0.12;
    }

    if (!this.reducedMotion) {
      this.time.value += deltaS;
      this.sky.time = this.time.value;
    }

    const helped = this.distant.update(this.eye, EYE_HEIGHT, this.drawn ? this.helpedDistance : 0, nowMs);
    const far = (helped || this.viewDistance) * 16;
    const under =
      (me.flags & SWIMMING) !== 0 && this.liquids.has(this.chunks.block(this.eye.x, this.eye.y, this.eye.z));
    this.fog.color.copy(under ? WATER_FOG : this.daylight.horizon);
    this.fog.near = under ? 1 : far * 0.5;
    this.fog.far = under ? 18 : far * 0.98;
    this.followSun();
    this.distant.matchFog(this.fog.color);
    if (under) this.distant.mesh.visible = false;
    this.chunks.helpers = helped ? this.scenery : null;
    this.chunks.update(this.eye.x, this.eye.z, helped ? NEAR_CHUNKS : this.viewDistance);
    this.people.draw(players, deltaS, this.eye);
    const before = performance.now();
    this.bodies.draw(nowMs);
    this.highlightTarget(me, yaw, pitch);
    this.bodiesMs += (performance.now() - before - this.bodiesMs) * 0.05;
    if (this.drawn) this.renderer.render(this.scene, this.camera);
  }

  /** The camera position of the last frame, and the tangent of half the vertical field of view. */
  get view(): { x: number; y: number; z: number; halfHeight: number } {
    return { x: this.eye.x, y: this.eye.y, z: this.eye.z, halfHeight: Math.tan((this.camera.fov * Math.PI) / 360) };
  }

  get triangles(): number {
    return this.renderer.info.render.triangles;
  }

  /** The first block in a player's view direction, within `within` blocks. */
  aim(me: Player, yaw: number, pitch: number, within = AIM_BLOCKS): AimedBlock | null {
    const { ray } = this;
    ray.x = me.x;
    ray.y = me.y + EYE_HEIGHT;
    ray.z = me.z;
    ray.dx = -Math.sin(yaw) * Math.cos(pitch);
    ray.dy = Math.sin(pitch);
    ray.dz = -Math.cos(yaw) * Math.cos(pitch);
    return aimedBlock(ray, this.chunks.solid, within);
  }

  // Runs after the bodies have moved, so that the outline matches their drawn pose.
  private highlightTarget(me: Player, yaw: number, pitch: number): void {
    const { highlight } = this;
    const target = (this.target = this.aim(me, yaw, pitch));
    const bodies = this.bodies.tracks.tracks.values();
    const body = (this.aimed = aimedBody(this.ray, bodies, target?.way ?? AIM_BLOCKS));
    highlight.visible = target !== null || body !== null;
    highlight.material.color.copy(body ? MARK_BODY : MARK_BLOCK);
    if (body) {
      highlight.position.set(body.x, body.y, body.z);
      highlight.quaternion.set(body.qx, body.qy, body.qz, body.qw);
      highlight.scale.set(2 * (body.body.hx + MARK_OFF), 2 * (body.body.hy + MARK_OFF), 2 * (body.body.hz + MARK_OFF));
    } else if (target) {
      highlight.position.set(target.x + 0.5, target.y + 0.5, target.z + 0.5);
      highlight.quaternion.identity();
      highlight.scale.setScalar(1);
    }
  }

  // The shadow's square moves in whole texels, or its edges would crawl as the player walks.
  private followSun(): void {
    const { daylight } = this;
    NIGHT.value = daylight.night;
    this.ambient.color.copy(daylight.ambient);
    this.ambient.groundColor.copy(daylight.ground);
    this.sun.color.copy(daylight.direct);
    if (!this.sun.castShadow) {
      this.sun.target.position.set(0, 0, 0);
      this.sun.position.copy(daylight.source);
      return;
    }
    const step = ((2 * SHADOW_BLOCKS) / this.sun.shadow.mapSize.x) * 8;
    const snap = (value: number) => Math.round(value / step) * step;
    this.sun.target.position.set(snap(this.eye.x), snap(this.eye.y), snap(this.eye.z));
    this.sun.position.copy(this.sun.target.position).addScaledVector(daylight.source, 110);
  }
}
