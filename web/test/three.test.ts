// @vitest-environment happy-dom
import { BoxGeometry, Group, Mesh, MeshBasicMaterial, Object3D, PerspectiveCamera, Vector3 } from 'three';
import { GLTFLoader } from 'three/addons/loaders/GLTFLoader.js';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { Controls, firstPerson, FollowCamera, loadLevel, Mirror, resize, type ControlsOptions } from '../npm/three.js';

const ORIGIN = { x: 0, y: 0, z: 0 };
const rounded = (vector: Vector3) => vector.toArray().map((part) => Math.round(100 * part) / 100 || 0);
const cube = () => new Mesh(new BoxGeometry(), new MeshBasicMaterial());

beforeEach(() => void vi.useFakeTimers({ toFake: ['performance'] }));
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

describe('loadLevel', () => {
  function load() {
    const gltf = JSON.stringify({
      asset: { version: '2.0' },
      scene: 0,
      scenes: [{ nodes: [0, 1, 3, 4] }],
      nodes: [
        { name: 'Floor', mesh: 0 },
        { name: 'Wall-colonly.001', mesh: 0, children: [2] },
        { name: 'Ivy-nocol', mesh: 0 },
        { name: 'Gate_Spawn ', mesh: 0 },
        { name: 'Cellar', scale: [2, 2, 2], children: [5] },
        { name: 'Barrel-rigid', mesh: 0, extras: { mass: 3 } },
      ],
      meshes: [{ primitives: [{ attributes: { POSITION: 0 } }] }],
      accessors: [{ componentType: 5126, count: 3, type: 'VEC3', min: [0, 0, 0], max: [0, 0, 0] }],
    });
    vi.spyOn(GLTFLoader.prototype, 'loadAsync').mockImplementation(() => new GLTFLoader().parseAsync(gltf, ''));
    return loadLevel('keep.glb');
  }

  it('draws neither colliders, spawn points nor bodies, but the children of a collider', async () => {
    const [level, { layers }, drawn] = [await load(), new PerspectiveCamera(), [] as string[]];
    level.scene.traverseVisible(
      (one) => one instanceof Mesh && one.layers.test(layers) && drawn.push(one.userData.name),
    );
    expect(drawn).toEqual(['Floor', 'Ivy-nocol']);
  });

  it('hands out copies of a body, whose geometry outlives them', async () => {
    const level = await load();
    const props = new Mirror<{ id: number }>(new Group(), { create: () => level.model(5), update: () => {} });
    props.sync([{ id: 1 }, { id: 2 }]);
    const [first, second] = [...props.objects.values()] as [Mesh, Mesh];
    expect(first).not.toBe(second);
    expect([first.scale.x, first.userData.mass]).toEqual([2, 3]);
    const dispose = vi.spyOn(first.geometry, 'dispose');
    props.sync([]);
    expect(dispose).not.toHaveBeenCalled();
    expect(() => level.model(6)).toThrow('keep.glb has no node 6.');
  });
});

describe('Mirror', () => {
  const row = (node: number, x: number) => ({
    node,
    body: { at: { x, y: 1, z: 2 }, rotation: { x: 0, y: 0.9, z: 0, w: 0 } },
  });

  it('creates, moves and disposes of objects, whichever list the rows come from', () => {
    const scene = new Group();
    const props = new Mirror<ReturnType<typeof row>, Mesh>(scene, { key: ({ node }) => node, create: cube });
    props.sync([row(0, 0), row(1, 0)]);
    const [kept, gone] = scene.children as [Mesh, Mesh];
    const dispose = vi.spyOn(gone.geometry, 'dispose');
    props.sync(new Set([row(0, 5)]));
    expect(scene.children).toEqual([kept]);
    expect([...kept.position, ...kept.quaternion]).toEqual([5, 1, 2, 0, 1, 0, 0]);
    expect(dispose).toHaveBeenCalledOnce();
  });

  it('places and turns players', () => {
    const players = new Mirror(new Group(), { create: () => new Object3D() });
    players.sync([{ id: 'ada', x: 1, y: 2, z: 3, yaw: 16_384 }]);
    const ada = players.objects.get('ada')!;
    expect(rounded(ada.localToWorld(new Vector3(0, 0, -1)))).toEqual([0, 2, 3]);
  });

  it('asks for a key if the rows have no id', () => {
    expect(() => new Mirror(new Group(), { create: cube }).sync([row(0, 0)])).toThrow('key function');
  });
});

describe('cameras', () => {
  it('looks from the eyes in first person', () => {
    const camera = new PerspectiveCamera();
    firstPerson(camera, { x: 1, y: 2, z: 3 }, { yaw: Math.PI / 2, pitch: Math.PI / 6 });
    expect(rounded(camera.position)).toEqual([1, 3.6, 3]);
    expect(rounded(camera.getWorldDirection(new Vector3()))).toEqual([-0.87, 0.5, 0]);
  });

  it.each([1, 10])('trails its target equally far in %i frames, and snaps on request', (frames) => {
    const [camera, look, target] = [new PerspectiveCamera(), { yaw: 0, pitch: 0 }, { x: 10, y: 0, z: 0 }];
    const follow = new FollowCamera(camera);
    follow.update(ORIGIN, look);
    for (let i = 0; i < frames; i++) {
      vi.advanceTimersByTime(100 / frames);
      follow.update(target, look);
    }
    expect(rounded(camera.position)).toEqual([6.32, 1.5, 6]);
    follow.snap();
    follow.update(target, look);
    expect(camera.position.x).toBe(10);
  });

  it('stays in front of a wall', () => {
    const [camera, walls] = [new PerspectiveCamera(), cube()];
    walls.geometry.translate(0, 1.5, 3.5);
    new FollowCamera(camera, { walls }).update(ORIGIN, { yaw: 0, pitch: 0 });
    expect(rounded(camera.position)).toEqual([0, 1.5, 2.7]);
  });

  it('resizes only when the canvas has changed', () => {
    const domElement = { clientWidth: 300, clientHeight: 100, width: 0, height: 0 };
    const setDrawingBufferSize = vi.fn((width, height) => Object.assign(domElement, { width, height }));
    const camera = new PerspectiveCamera();
    for (let i = 0; i < 2; i++) resize({ domElement, setDrawingBufferSize } as never, camera, 1.5);
    expect(setDrawingBufferSize.mock.calls).toEqual([[450, 150, 1]]);
    expect(camera.aspect).toBe(3);
  });
});

describe('Controls', () => {
  let [canvas, controls] = [] as unknown as [HTMLElement, Controls];

  function start(options?: ControlsOptions) {
    canvas = document.body.appendChild(document.createElement('canvas'));
    canvas.getBoundingClientRect = () => new DOMRect(0, 0, 800, 400);
    canvas.requestPointerLock = async () => lock(canvas);
    controls = new Controls(canvas, options);
  }

  const lock = (value: unknown) =>
    void Object.defineProperty(document, 'pointerLockElement', { value, configurable: true });
  const plug = (...pads: unknown[]) =>
    Object.defineProperty(navigator, 'getGamepads', { value: () => pads, configurable: true });
  const send = (target: EventTarget, type: string, fields = {}) =>
    target.dispatchEvent(Object.assign(new Event(type, { bubbles: true, cancelable: true }), fields));
  const touch = (type: string, pointerId: number, clientX: number, clientY: number, target: Element = canvas) =>
    send(target, `pointer${type}`, { pointerType: 'touch', pointerId, clientX, clientY });
  const mouse = (type: string, buttons: number, movementX = 0, movementY = 0) =>
    send(canvas, `pointer${type}`, { pointerType: 'mouse', pointerId: 1, buttons, movementX, movementY });

  afterEach(() => {
    lock(null);
    plug();
    controls.dispose();
    document.body.replaceChildren();
  });

  it('reads keys, and releases them when the window loses the focus', () => {
    start({ look: false });
    for (const code of ['KeyW', 'ArrowRight', 'Space']) send(canvas, 'keydown', { code });
    expect(controls.read()).toEqual({ x: 90, y: -90, buttons: 1 });
    send(canvas, 'keyup', { code: 'ArrowRight' });
    expect(controls.read()).toEqual({ x: 0, y: -127, buttons: 1 });
    send(window, 'blur');
    expect(controls.read()).toEqual({ x: 0, y: 0, buttons: 0 });
  });

  it.each([
    ['input', 'KeyW'],
    ['button', 'Space'],
  ])('leaves a focused %s its %s', (tag, code) => {
    start({ look: false });
    expect(send(document.body.appendChild(document.createElement(tag)), 'keydown', { code })).toBe(true);
    expect(controls.read()).toEqual({ x: 0, y: 0, buttons: 0 });
  });

  it('turns and fires only after a click has captured the mouse', async () => {
    const onPress = vi.fn();
    start({ buttons: [{ bit: 2, keys: ['Mouse0'], onPress }] });
    mouse('move', 0, 500);
    mouse('down', 1);
    expect(controls.read()).toMatchObject({ yaw: 0, buttons: 0 });
    mouse('up', 0);
    mouse('move', 0, 100, -9000);
    mouse('down', 1);
    controls.read();
    expect(controls.read()).toMatchObject({ yaw: 63_450, pitch: 16_167, buttons: 2 });
    await Promise.resolve();
    expect(onPress).toHaveBeenCalledOnce();
    mouse('up', 0);
    expect(controls.read().buttons).toBe(0);
  });

  it('walks, looks and jumps with three fingers', () => {
    start();
    touch('down', 1, 100, 300);
    touch('move', 1, 100, 100);
    touch('down', 2, 600, 200);
    touch('move', 2, 550, 200);
    touch('down', 3, 700, 350, document.querySelector('button[value="1"]')!);
    expect(controls.read()).toEqual({ x: 0, y: -127, yaw: 3129, pitch: 0, buttons: 1 });
    expect(controls.device).toBe('touch');
    touch('cancel', 1, 0, 0);
    touch('up', 3, 700, 350);
    touch('cancel', 2, 0, 0);
    expect(controls.read()).toEqual({ x: 0, y: 0, yaw: 3129, pitch: 0, buttons: 0 });
  });

  it('passes on the tilt of a stick, which the client quantizes', () => {
    start({ look: false });
    plug(null, { mapping: 'standard', axes: [0.6, -0.2, 0, 0], buttons: [{ pressed: true }] });
    expect(controls.read()).toEqual({ x: 76, y: -25, buttons: 1 });
    expect(controls.device).toBe('gamepad');
  });

  it('leaves nothing behind', () => {
    start({ look: false });
    controls.dispose();
    send(canvas, 'keydown', { code: 'KeyW' });
    expect(controls.read().y).toBe(0);
    expect([...document.body.children]).toEqual([canvas]);
  });
});
