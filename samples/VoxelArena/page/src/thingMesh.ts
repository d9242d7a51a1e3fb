import { drawAsset } from '/content.js';
import type { Game } from '/egregore.js';
import {
  CanvasTexture,
  Group,
  Mesh,
  MeshBasicMaterial,
  NearestFilter,
  PlaneGeometry,
  SRGBColorSpace,
  type Sprite,
} from 'three';
import { distanceBetween, yawTowards, type Point } from './facing';
import { disposeTag, nameTag, scaleTag } from './tags';

const UNIT = 4096;
const ITEM_BLOCKS = 0.9;
/** The height at which an item floats above the ground, and the amplitude of its bobbing. */
const FLOAT_BLOCKS = 0.15;
const BOB_BLOCKS = 0.07;
const GROUND_MAX = 24;

type Solid = (x: number, y: number, z: number) => boolean;

/** An asset's image on a square of a given size in blocks, anchored at its bottom edge. */
export class Picture extends Mesh<PlaneGeometry, MeshBasicMaterial> {
  constructor(creation: Uint8Array, blocks: number) {
    const canvas = document.createElement('canvas');
    const map = new CanvasTexture(canvas);
    map.colorSpace = SRGBColorSpace;
    map.magFilter = NearestFilter;
    super(
      new PlaneGeometry(blocks, blocks).translate(0, blocks / 2, 0),
      new MeshBasicMaterial({ map, alphaTest: 0.5, visible: false }),
    );
    this.castShadow = true;
    void drawAsset(canvas, creation, true).then(() => {
      map.needsUpdate = true;
      this.material.visible = true;
    });
  }

  discard(): void {
    this.removeFromParent();
    this.material.map?.dispose();
    this.material.dispose();
    this.geometry.dispose();
  }
}

/** An item on the ground: its drawing, which turns towards the viewer, under its name. */
export class AssetMesh {
  readonly group = new Group();
  readonly thing: Game.Thing;
  private readonly picture: Picture;
  private readonly tag: Sprite;

  constructor(asset: Game.Thing) {
    this.thing = asset;
    this.picture = new Picture(asset.creation, ITEM_BLOCKS);
    this.tag = nameTag(asset.name);
    this.group.add(this.picture, this.tag);
    this.group.position.set(asset.at.x / UNIT, asset.at.y / UNIT, asset.at.z / UNIT);
  }

  /** Lowers the item onto the remaining ground if the blocks below it were dug away. */
  settle(solid: Solid): void {
    const { x, z } = this.group.position;
    let y = Math.round(this.thing.at.y / UNIT);
    for (let i = 0; i < GROUND_MAX && !solid(Math.floor(x), y - 1, Math.floor(z)); i++) y--;
    this.group.position.y = y;
  }

  draw(eye: Point, seconds: number): void {
    const { position } = this.group;
    this.picture.rotation.y = yawTowards(eye, position);
    this.picture.position.y = FLOAT_BLOCKS + BOB_BLOCKS * Math.sin(seconds * 2 + position.x + position.z);
    this.tag.position.y = ITEM_BLOCKS + 0.25 + this.picture.position.y;
    scaleTag(this.tag, distanceBetween(eye, position));
  }

  dispose(): void {
    this.group.removeFromParent();
    this.picture.discard();
    disposeTag(this.tag);
  }
}
