import type { Camera, Group, Object3D, PerspectiveCamera, QuaternionLike, Vector3Like, WebGLRenderer } from 'three';

export interface Level {
  /** What never moves. Its colliders, spawn points and areas are hidden, and its bodies are left out. */
  readonly scene: Group;
  /** All nodes by their ids. `userData` has a node's original `name` and its custom properties. */
  readonly nodes: readonly Object3D[];
  /** A new copy of a body's model. `id` is the `Id` of its `LevelObject`. Copies share geometries and materials. */
  model(id: number): Object3D;
}

/** Loads the glTF file of a level. `onProgress` gets the share that has arrived, from 0 to 1. */
export function loadLevel(url: string, onProgress?: (share: number) => void): Promise<Level>;

export interface MirrorOptions<Item, Model> {
  /** A number or a string that identifies the item. Default: its `id`. */
  key?: (item: Item) => unknown;
  create: (item: Item) => Model;
  /** Runs in each `sync`, also for a new object. Default: {@link place}. */
  update?: (object: Model, item: Item) => void;
  /** Default: disposes of the object's geometries and materials, except a level's. It does not dispose of textures. */
  remove?: (object: Model) => void;
}

/**
 * Keeps one object in `parent` for each row or player.
 * @example
 * const props = new Mirror(scene, { key: (prop) => prop.node, create: (prop) => level.model(prop.node) });
 * world.onFrame(() => props.sync((replay ?? world).props));
 */
export class Mirror<Item, Model extends Object3D = Object3D> {
  constructor(parent: Object3D, options: MirrorOptions<Item, Model>);
  /** The objects by their keys. */
  readonly objects: ReadonlyMap<unknown, Model>;
  /** Creates, updates and removes objects to match the items: a table, `players`, or a list. Call it in each frame. */
  sync(items: Iterable<Item>): void;
}

type Pose = { readonly at: Vector3Like; readonly rotation?: QuaternionLike };

/** Moves an object to a row's `body` or `at`, to a `RigidBody`, or to a player's feet. A model should face -z. */
export function place(object: Object3D, item: { readonly body: Pose } | Pose | (Vector3Like & { yaw?: number })): void;

/**
 * Fits the renderer and the camera to the canvas, whose size CSS must set. Call it before each `render`. By default,
 * `pixelRatio` is the screen's, but at most 2.
 */
export function resize(renderer: WebGLRenderer, camera: PerspectiveCamera, pixelRatio?: number): void;

/** In radians. A `yaw` of 0 faces -z, and a positive one turns left. A positive `pitch` looks up. */
export interface Look {
  yaw: number;
  pitch: number;
}

/** Puts the camera at a player's eyes, by default 1.6 above its feet. Pass the {@link Controls} as `look`. */
export function firstPerson(camera: Camera, player: Vector3Like, look: Look, eyeHeight?: number): void;

/** A camera that follows a target from behind. */
export class FollowCamera {
  constructor(camera: Camera, options?: Partial<Pick<FollowCamera, 'distance' | 'height' | 'lagMs' | 'walls'>>);
  /** How far it stays from the point that it looks at; 6 by default. */
  distance: number;
  /** The height of that point above the target; 1.5 by default. */
  height: number;
  /** How far it trails the target; 100 by default. It follows jumps more slowly. */
  lagMs: number;
  /** It moves closer when one of these meshes, such as a level's `scene`, would hide the target. */
  walls?: Object3D;
  /** Call it in each frame. By default, it looks towards -z and slightly down. */
  update(target: Vector3Like, look?: Look): void;
  /** Makes the next `update` jump to its target, as after a teleport. */
  snap(): void;
}

export interface ControlButton {
  /** Its value in `CharacterButtons`: 1, 2, 4 and so on. */
  bit: number;
  /** Each is a `KeyboardEvent.code`, `Mouse0` to `Mouse4`, or `Pad0` to `Pad16` of a standard gamepad. */
  keys: readonly string[];
  /** The text of its button on a touch screen. Without it, there is none. */
  label?: string;
  onPress?: () => void;
}

export interface ControlsOptions {
  /** Whether the player turns, by mouse, right stick or drag. If false, `x` and `y` are directions of the world. */
  look?: boolean;
  /** Default: Jump (1) on Space and `Pad0`, and Fire (2) on `Mouse0` and `Pad7`. */
  buttons?: readonly ControlButton[];
}

/**
 * Turns the keyboard (WASD or arrows), the mouse, a gamepad and touches into a `CharacterInput`. It leaves text fields
 * alone. Style its elements as `.egregore-stick` and `.egregore-touch button`, whose `value` is the button's bit.
 * @example
 * world.move(new Controls(canvas).read);
 */
export class Controls implements Look {
  constructor(surface: HTMLElement, options?: ControlsOptions);
  /** Set them to turn the player, as at a respawn or for recoil. */
  yaw: number;
  pitch: number;
  /** A factor for the speed of turning; 1 by default. */
  sensitivity: number;
  /** What the player has used last, for hints. */
  readonly device: 'keyboard' | 'gamepad' | 'touch';
  /** The current input. Pass the function itself to `world.move`, so that no short press is lost. */
  readonly read: () => { x: number; y: number; yaw?: number; pitch?: number; buttons: number };
  /** Removes its listeners and elements. */
  dispose(): void;
}
