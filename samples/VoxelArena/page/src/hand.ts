import { Group, Mesh, type PerspectiveCamera } from 'three';
import { geometryOf } from './figure';
import { figureMaterial } from './material';
import { TOOLS } from './outfits';

const SWING_S = 0.25;
/** The tool is drawn so close to the eye that it never clips into a wall, and is scaled down to match. */
const DISTANCE = 0.22;
const SCALE = 0.105;

/** The tool that the player holds, in the corner of the view. */
export class Hand {
  private readonly group = new Group();
  private readonly material = figureMaterial();
  private readonly pickaxe = new Mesh(geometryOf(TOOLS.pickaxe), this.material);
  private readonly sword = new Mesh(geometryOf(TOOLS.sword), this.material);
  private readonly camera: PerspectiveCamera;
  private swung = 0;

  constructor(camera: PerspectiveCamera) {
    this.camera = camera;
    this.group.scale.setScalar(SCALE);
    camera.add(this.group.add(this.pickaxe, this.sword));
    this.hold(null);
  }

  hold(tool: keyof typeof TOOLS | null): void {
    this.pickaxe.visible = tool === 'pickaxe';
    this.sword.visible = tool === 'sword';
  }

  swing(): void {
    this.swung = 1;
  }

  draw(deltaS: number): void {
    this.swung = Math.max(0, this.swung - deltaS / SWING_S);
    const blow = Math.sin(this.swung * Math.PI);
    const halfHeight = DISTANCE * Math.tan((this.camera.fov * Math.PI) / 360);
    const side = halfHeight * Math.min(this.camera.aspect, 1.4);
    this.group.position.set(side * (0.85 - 0.4 * blow), -halfHeight * 1.02, -DISTANCE);
    this.group.rotation.set(-0.1 - blow, 0.2, 0.2 + 0.4 * blow);
  }
}
