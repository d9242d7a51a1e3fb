// Writes public/levels/courses.glb: `node courses.mjs`. You can also edit that file in Blender, and delete this one.
import { writeFileSync } from 'node:fs';
import * as THREE from 'three';
import { GLTFExporter } from 'three/addons/exporters/GLTFExporter.js';

const COLOURS = { floor: 0x6fd3ff, safe: 0xfff3d6, mover: 0xffc83d, hazard: 0xff5d8f, wall: 0x9b7bff, pad: 0x4be08a };
const material = Object.fromEntries(
  Object.entries(COLOURS).map(([name, color]) => [name, new THREE.MeshStandardMaterial({ name, color })]),
);
const BOX = new THREE.BoxGeometry();
const DISC = new THREE.CylinderGeometry(0.5, 0.5, 1, 16);
const BALL = new THREE.SphereGeometry(0.5, 20, 14);
const FLOOR = { layer: 1 }; // Bots run on the floors.

const scene = new THREE.Scene();
scene.userData = { agentRadius: 0.5, agentHeight: 1.5 }; // The size of a racer, for the navmesh.
// The pen: the middle of the course, the height of the floor, and the far edge of the last piece.
let [x, y, z] = [0, 0, 0];

/** Adds an object whose centre is relative to the pen. Without a shape, it is an empty cube. */
function add(name, shape, paint, size, [dx, dy, dz], userData = {}) {
  const object = shape ? new THREE.Mesh(shape, material[paint]) : new THREE.Object3D();
  Object.assign(object, { name: `${name}.${scene.children.length}`, userData });
  object.scale.set(...size).multiplyScalar(shape ? 1 : 0.5);
  object.position.set(x + dx, y + dy, z + dz);
  scene.add(object);
  return object;
}

const gap = (length) => (z -= length);

/** `build` adds what stands on it, with the pen in its middle. */
function floor(width, length, build, paint = 'floor') {
  gap(length / 2);
  add('Floor', BOX, paint, [width, 1, length], [0, -0.5, 0], FLOOR);
  build?.();
  gap(length / 2);
}

function checkpoint(length = 7) {
  floor(14, length, () => add('Check-area', null, null, [20, 12, 3], [0, 5, 0]), 'safe');
}

function ramp(width, length, rise, build) {
  const [slope, angle] = [Math.hypot(length, rise), Math.atan2(rise, length)];
  const centre = [0, (rise - Math.cos(angle)) / 2, -(length + Math.sin(angle)) / 2];
  add('Ramp', BOX, 'floor', [width, 1, slope], centre, FLOOR).rotation.x = angle;
  build?.();
  [y, z] = [y + rise, z - length];
}

function sweeper(length, spin, dx = 0) {
  add('Sweeper-kinematic', BOX, 'hazard', [length, 0.5, 0.5], [dx, 0.45, 0], { spin });
  add('Post', DISC, 'wall', [1.2, 1.8, 1.2], [dx, 0.9, 0]);
}

/** A row of platforms across the course, each as its offset and its properties. */
function row(name, shape, [width, length], ...platforms) {
  for (const [dx, properties] of platforms)
    add(name, shape, name.includes('-') ? 'mover' : 'floor', [width, 0.6, length], [dx, -0.3, -length / 2], {
      ...FLOOR,
      ...properties,
    });
  gap(length);
}

/** Rows of stones, each row as its offsets. Each is a jump farther, and `rise` higher. */
function stones(size, rise, ...rows) {
  for (const offsets of rows) {
    [y, z] = [y + rise, z - 2];
    row('Stone', BOX, size, ...offsets.map((dx) => [dx]));
  }
  gap(2);
}

/** Narrow beams, with a block that sweeps across them. */
function beams(length, speed, ...offsets) {
  add('Pusher-kinematic', BOX, 'hazard', [2, 2.4, 2], [0, 1.25, -length / 2], { speed, reach: 6 });
  row('Beam', BOX, [1.8, length], ...offsets.map((dx) => [dx]));
}

/** Pads throw racers up to a floor that is too high for a jump. */
function pads(rise) {
  floor(12, 7, () => {
    add('Pad-nocol', BOX, 'pad', [12, 0.1, 3], [0, 0.05, -2]);
    add('Pad-area', null, null, [12, 0.6, 3], [0, 0.2, -2]);
  });
  [y, z] = [y + rise, z - 2];
}

function course(number, build) {
  [x, y, z] = [100 * number, 0, 5];
  checkpoint(10);
  build();
  floor(
    14,
    16,
    () => {
      add('Check-area', null, null, [20, 12, 3], [0, 5, 3.5]);
      add('Wall', BOX, 'wall', [14, 2.5, 0.6], [0, 1.25, -7.7]);
      for (const side of [-1, 1]) add('Wall', BOX, 'wall', [0.6, 2.5, 12], [6.7 * side, 1.25, -1.4]);
    },
    'safe',
  );
}

course(0, () => {
  floor(14, 16, () => sweeper(13, 1.1));
  gap(2);
  floor(16, 12, () => [-4, 4].forEach((dx) => sweeper(7, Math.sign(dx) * 1.7, dx)));
  checkpoint();
  gap(1);
  row('Turntable-kinematic', DISC, [8, 8], [-4.2, { spin: 0.6 }], [4.2, { spin: -0.6 }]);
  gap(1);
  row('Turntable-kinematic', DISC, [11, 11], [0, { spin: 0.45 }]);
  gap(1);
  checkpoint();
  floor(10, 24, () => {
    for (const [dz, speed] of [
      [7, 4],
      [0, -5],
      [-7, 6],
    ])
      add('Pusher-kinematic', BOX, 'hazard', [4, 2.4, 1.6], [0, 1.25, dz], { speed, reach: 4.5 });
  });
  gap(2.5);
  checkpoint();
  pads(3);
  floor(12, 9);
  stones([4.5, 5], -1, [-3, 3], [0], [-3, 3]);
  checkpoint();
  beams(16, 5, -4, 0, 4);
  checkpoint();
  floor(12, 14, () => sweeper(11, -2));
  pads(4);
});

course(1, () => {
  const seesaw = { mass: 6, stiffness: 3 };
  floor(12, 6);
  gap(1);
  row('Seesaw-rigid', BOX, [8, 8], [-4.3, seesaw], [4.3, seesaw]);
  gap(1.5);
  row('Seesaw-rigid', BOX, [8, 8], [0, seesaw]);
  gap(1);
  checkpoint();
  for (const speed of [2.5, -3, 3.5]) {
    gap(1.5);
    row('Shuttle-kinematic', BOX, [7, 6], [0, { speed, reach: 3 }]);
  }
  gap(1.5);
  checkpoint();
  stones([3.2, 4], 0, [-4.5, 0, 4.5], [-2.4, 2.4], [-4.5, 0, 4.5]);
  checkpoint();
  beams(18, -6, -2.5, 2.5);
  checkpoint();
  stones([3.5, 4], 0.6, [-3.5, 3.5], [-1.9, 1.9], [0], [-2.5, 2.5]);
  checkpoint();
  gap(1.5);
  row('Seesaw-rigid', BOX, [6, 8], [-3.3, seesaw], [3.3, seesaw]);
  gap(1.5);
  pads(4);
});

course(2, () => {
  /** Balls roll down the ramp, and drop into the gap before it. */
  function hill(length, rise, ...offsets) {
    gap(2.6);
    ramp(13, length, rise, () => {
      for (const [i, dx] of offsets.entries()) {
        const properties = { mass: 30, bounce: 0.2 };
        add('Ball-rigid', BALL, 'hazard', [2.2, 2.2, 2.2], [dx, rise + 3 + 6 * i, 2 - length], properties);
      }
      for (const [dx, along] of [
        [-3, 0.35],
        [3.5, 0.6],
      ])
        add('Post', DISC, 'wall', [1.2, 3, 1.2], [dx, rise * along + 1, -length * along]);
    });
  }

  floor(13, 5);
  hill(30, 6, -4, 0.5, 4);
  checkpoint();
  gap(1.5);
  row('Shuttle-kinematic', BOX, [7, 6], [0, { speed: 3.5, reach: 3.5 }]);
  gap(1.5);
  floor(5, 12, () => add('Pusher-kinematic', BOX, 'hazard', [2, 2.4, 3], [0, 1.25, 0], { speed: 5, reach: 5 }));
  checkpoint();
  floor(13, 3);
  hill(26, 7, 3, -1, -4.5);
  checkpoint();
  stones([3.6, 4], -1.2, [-4, 0, 4], [-2.2, 2.2], [0], [-2.2, 2.2]);
  checkpoint();
  beams(14, 4, -3, 3);
  checkpoint();
  floor(12, 13, () => sweeper(11, 2.2));
  pads(4);
});

[x, y, z] = [100, 0, -120];
add('Void-area', null, null, [500, 60, 500], [0, -37, 0]);

// The exporter expects a browser.
globalThis.FileReader = class {
  readAsArrayBuffer(blob) {
    blob.arrayBuffer().then((result) => Object.assign(this, { result }).onloadend());
  }
};
const file = await new GLTFExporter().parseAsync(scene, { binary: true });
writeFileSync(new URL('public/levels/courses.glb', import.meta.url), Buffer.from(file));
