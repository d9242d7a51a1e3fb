import { MathUtils, Raycaster, Vector3 } from 'three';
import { GLTFLoader } from 'three/addons/loaders/GLTFLoader.js';

const HIDDEN = /[-_](colonly|convcolonly|spawn|area|sensor|navbounds)([._]\d+)?$/i;
const BODY = /[-_](rigid|kinematic|sensor)([._]\d+)?$/i;
/** A radian, in the unit of an input's `yaw` and `pitch`. */
const RADIAN = 32_768 / Math.PI;

/** The geometries and materials of levels. Copies of a model share them, so a `Mirror` must not dispose of them. */
const shared = new WeakSet();
const resourcesOf = ({ geometry, material }) => [geometry, material].flat().filter(Boolean);

export async function loadLevel(url, onProgress) {
  const report = ({ loaded, total }) => total && onProgress?.(Math.min(1, loaded / total));
  const { scene, parser } = await new GLTFLoader().loadAsync(url, report);
  const nodes = await parser.getDependencies('node');
  for (const node of nodes) {
    const name = node.userData.name?.trim() ?? '';
    // `visible` would hide the child nodes too. Other children are the parts of a mesh with several materials.
    if (HIDDEN.test(name))
      for (const part of [node, ...node.children.filter((child) => !nodes.includes(child))]) part.layers.disableAll();
    // `attach` keeps the scale that the model has inherited from its parents.
    if (BODY.test(name)) scene.attach(node).remove(node);
  }
  const model = (id) => {
    if (!nodes[id]) throw new RangeError(`${url} has no node ${id}.`);
    nodes[id].traverse((part) => resourcesOf(part).forEach((resource) => shared.add(resource)));
    return nodes[id].clone();
  };
  return { scene, nodes, model };
}

export class Mirror {
  objects = new Map();
  #options;

  constructor(parent, options) {
    this.#options = { parent, key: (item) => item.id, update: place, remove: dispose, ...options };
  }

  sync(items) {
    const { parent, key, create, update, remove } = this.#options;
    const gone = new Map(this.objects);
    for (const item of items) {
      const id = key(item);
      if (id === undefined) throw new TypeError('These items have no id. Give the Mirror a key function.');
      if (!gone.delete(id) && !this.objects.has(id)) parent.add(this.objects.set(id, create(item)).get(id));
      update(this.objects.get(id), item);
    }
    for (const [id, object] of gone) {
      this.objects.delete(id);
      remove(object.removeFromParent());
    }
  }
}

export function place(object, item) {
  const { at, rotation } = item.body ?? item;
  object.position.copy(at ?? item);
  if (rotation) object.quaternion.set(rotation.x, rotation.y, rotation.z, rotation.w).normalize();
  else if ('yaw' in item) object.rotation.y = item.yaw / RADIAN;
}

function dispose(object) {
  object.traverse((part) => resourcesOf(part).forEach((resource) => shared.has(resource) || resource.dispose()));
}

export function resize(renderer, camera, pixelRatio = Math.min(devicePixelRatio, 2)) {
  const canvas = renderer.domElement;
  const [width, height] = [canvas.clientWidth, canvas.clientHeight].map((side) => Math.floor(side * pixelRatio) || 1);
  if (canvas.width !== width || canvas.height !== height) renderer.setDrawingBufferSize(width, height, 1);
  camera.aspect = width / height;
  camera.updateProjectionMatrix();
}

export function firstPerson(camera, { x, y, z }, { yaw, pitch }, eyeHeight = 1.6) {
  camera.position.set(x, y + eyeHeight, z);
  camera.rotation.set(pitch, yaw, 0, 'YXZ');
}

export class FollowCamera {
  #focus = new Vector3();
  #ray = new Raycaster();
  #updatedMs = -Infinity;

  constructor(camera, options) {
    Object.assign(this, { camera, distance: 6, height: 1.5, lagMs: 100 }, options);
  }

  snap() {
    this.#updatedMs = -Infinity;
  }

  update({ x, y, z }, { yaw, pitch } = { yaw: 0, pitch: -0.35 }) {
    const [{ camera }, focus, nowMs] = [this, this.#focus, performance.now()];
    const share = (lagMs) => (lagMs > 0 ? 1 - Math.exp((this.#updatedMs - nowMs) / lagMs) : 1);
    focus.lerp({ x, y: focus.y, z }, share(this.lagMs));
    focus.y = MathUtils.lerp(focus.y, y + this.height, share(2.5 * this.lagMs));
    this.#updatedMs = nowMs;
    camera.rotation.set(pitch, yaw, 0, 'YXZ');
    const back = new Vector3(0, 0, 1).applyQuaternion(camera.quaternion);
    Object.assign(this.#ray, { camera, far: this.distance + 0.3 }).set(focus, back);
    const wall = this.walls && this.#ray.intersectObject(this.walls)[0];
    camera.position.copy(focus).addScaledVector(back, wall ? wall.distance - 0.3 : this.distance);
  }
}

const BUTTONS = [
  { bit: 1, label: 'Jump', keys: ['Space', 'Pad0'] },
  { bit: 2, label: 'Fire', keys: ['Mouse0', 'Pad7'] },
];
/** Each is a `KeyboardEvent.code`, or a button of the directional pad. */
const [LEFT, RIGHT, UP, DOWN] = [
  ['KeyA', 'ArrowLeft', 'Pad14'],
  ['KeyD', 'ArrowRight', 'Pad15'],
  ['KeyW', 'ArrowUp', 'Pad12'],
  ['KeyS', 'ArrowDown', 'Pad13'],
];
const STICK_PX = 44;
const DEAD_ZONE = 0.25;
const STYLE = `:where(.egregore-touch) { position: fixed; right: 24px; bottom: 32px; z-index: 1; white-space: nowrap; }
:where(.egregore-touch button, .egregore-stick, .egregore-stick > *) { width: 80px; height: 80px; padding: 0; border: 0;
  border-radius: 50%; background: #0005; color: #fff; touch-action: none; }
:where(.egregore-touch button) { margin-left: 12px; user-select: none; -webkit-user-select: none; }
:where(.egregore-stick) { position: fixed; margin: -40px; pointer-events: none; }
:where(.egregore-stick > *) { background: #fffc; transform: scale(0.6); }`;

const element = (tag, properties) => Object.assign(document.createElement(tag), properties);

export class Controls {
  yaw = 0;
  pitch = 0;
  sensitivity = 1;
  device = matchMedia('(pointer: coarse)').matches ? 'touch' : 'keyboard';
  #options;
  #keys = new Set();
  #mouseButtons = 0;
  /** By pointer id. A finger holds the stick, or else it looks around, and may also hold a button's `bit`. */
  #fingers = new Map();
  #buttons = 0;
  #readMs = performance.now();
  #listening = new AbortController();
  #overlay = element('div', { className: 'egregore-touch', hidden: this.device !== 'touch' });
  #stick = element('div', { className: 'egregore-stick', hidden: true });

  constructor(surface, { look = true, buttons = BUTTONS } = {}) {
    this.#options = { surface, look, buttons };
    // The client reads the input when an event has bubbled, so these listen while it is captured.
    const on = (target, type, listener) =>
      target.addEventListener(type, listener, { capture: true, signal: this.#listening.signal });
    const used = new Set([LEFT, RIGHT, UP, DOWN, ...buttons.map(({ keys }) => keys)].flat());
    on(window, 'keydown', (event) => {
      const [{ code }, [target]] = [event, event.composedPath()];
      if (!used.has(code) || event.metaKey || target.isContentEditable) return;
      if (target.matches?.(`input, select, textarea${/^(Space|Enter)$/.test(code) ? ', button, a' : ''}`)) return;
      event.preventDefault();
      this.#keys.add(code);
      this.device = 'keyboard';
    });
    on(window, 'keyup', ({ code }) => this.#keys.delete(code));
    on(window, 'blur', ({ target }) => target instanceof Node || this.#release());
    on(surface, 'pointerdown', (event) => this.#press(event, 0));
    for (const target of [surface, this.#overlay]) on(target, 'contextmenu', (event) => event.preventDefault());
    for (const type of ['pointermove', 'pointerup', 'pointercancel']) on(window, type, (event) => this.#drag(event));
    for (const { bit, label } of buttons.filter(({ label }) => label)) {
      const button = this.#overlay.appendChild(element('button', { textContent: label, value: bit, tabIndex: -1 }));
      on(button, 'pointerdown', (event) => this.#press(event, bit));
    }
    surface.style.touchAction = 'none';
    this.#stick.append(element('div'));
    this.#overlay.append(element('style', { textContent: STYLE }));
    surface.after(this.#stick, this.#overlay);
  }

  read = () => {
    const [{ look, buttons }, nowMs] = [this.#options, performance.now()];
    const pad = [...(navigator.getGamepads?.() ?? [])].find((one) => one?.mapping === 'standard');
    const tilt = (i) => (pad && Math.hypot(pad.axes[i], pad.axes[i + 1]) > DEAD_ZONE ? pad.axes.slice(i) : [0, 0]);
    const [[padX, padY], [turnX, turnY], fingers] = [tilt(0), tilt(2), [...this.#fingers.values()]];
    if (padX || padY || pad?.buttons.some(({ pressed }) => pressed)) this.device = 'gamepad';
    this.#overlay.hidden = this.device !== 'touch';
    this.#turn(turnX * Math.abs(turnX), turnY * Math.abs(turnY), 0.0035 * Math.min(100, nowMs - this.#readMs));
    this.#readMs = nowMs;

    const isDown = (key) =>
      this.#keys.has(key) ||
      (key.startsWith('Pad') && pad?.buttons[key.slice(3)]?.pressed) ||
      (key.startsWith('Mouse') && this.#mouseButtons & [1, 4, 2, 8, 16][key.slice(5)]);
    const before = this.#buttons;
    this.#buttons = 0;
    for (const { bit, keys, onPress } of buttons) {
      if (!keys.some(isDown) && !fingers.some((finger) => finger.bit === bit)) continue;
      this.#buttons |= bit;
      // It must not run inside the client's step, which calls `read`.
      if (onPress && !(before & bit)) queueMicrotask(onPress);
    }

    const [stickX, stickY] = fingers.find(({ stick }) => stick)?.stick ?? [0, 0];
    const x = RIGHT.some(isDown) - LEFT.some(isDown) + padX + stickX;
    const y = DOWN.some(isDown) - UP.some(isDown) + padY + stickY;
    const scale = Math.hypot(x, y) > DEAD_ZONE ? 127 / Math.max(1, Math.hypot(x, y)) : 0;
    const [dx, dy] = [x, y].map((part) => Math.round(scale * part) || 0);
    const angles = look && { yaw: Math.round(this.yaw * RADIAN) & 0xffff, pitch: Math.round(this.pitch * RADIAN) };
    return { x: dx, y: dy, ...angles, buttons: this.#buttons };
  };

  dispose() {
    this.#listening.abort();
    this.#release();
    for (const part of [this.#stick, this.#overlay]) part.remove();
    if (document.pointerLockElement === this.#options.surface) document.exitPointerLock();
  }

  #release() {
    for (const held of [this.#keys, this.#fingers]) held.clear();
    [this.#mouseButtons, this.#stick.hidden] = [0, true];
  }

  #press({ pointerType, pointerId, buttons, clientX: x, clientY: y }, bit) {
    const { surface, look } = this.#options;
    if (pointerType === 'mouse' && !bit) {
      // The click that captures the mouse does not fire. Browsers refuse to capture it shortly after Escape.
      if (look && document.pointerLockElement !== surface) surface.requestPointerLock()?.catch(() => {});
      else this.#mouseButtons = buttons;
      return;
    }
    const { left, width } = surface.getBoundingClientRect();
    const isStick = !bit && this.#stick.hidden && (!look || x < left + width / 2);
    this.#fingers.set(pointerId, { x, y, bit, stick: isStick && [0, 0] });
    this.device = 'touch';
    if (isStick) this.#drag({ type: 'pointermove', pointerId, clientX: x, clientY: y });
  }

  #drag({ type, pointerType, pointerId, buttons, clientX, clientY, movementX, movementY }) {
    const finger = this.#fingers.get(pointerId);
    if (pointerType === 'mouse') {
      const isLocked = document.pointerLockElement === this.#options.surface;
      // A second button sends no `pointerdown` or `pointerup`, only a `pointermove`.
      if (this.#mouseButtons) this.#mouseButtons = buttons;
      if (isLocked) this.#turn(movementX, movementY, 0.002);
    }
    if (!finger) return;
    const [dx, dy] = [clientX - finger.x, clientY - finger.y];
    if (type !== 'pointermove') this.#fingers.delete(pointerId);
    // The stick's centre trails a finger that goes beyond its rim.
    const kept = finger.stick ? Math.min(1, STICK_PX / Math.hypot(dx, dy)) : 0;
    [finger.x, finger.y] = [clientX - kept * dx, clientY - kept * dy];
    if (!finger.stick) return type === 'pointermove' && this.#turn(dx, dy, 0.006);
    finger.stick = [(kept * dx) / STICK_PX, (kept * dy) / STICK_PX];
    this.#stick.hidden = type !== 'pointermove';
    Object.assign(this.#stick.style, { left: `${finger.x}px`, top: `${finger.y}px` });
    this.#stick.firstChild.style.translate = `${kept * dx}px ${kept * dy}px`;
  }

  #turn(right, down, radians) {
    if (!this.#options.look) return;
    this.yaw -= right * radians * this.sensitivity;
    this.pitch = MathUtils.clamp(this.pitch - down * radians * this.sensitivity, -1.55, 1.55);
  }
}
