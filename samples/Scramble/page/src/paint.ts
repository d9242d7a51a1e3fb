import * as THREE from 'three';

const SHADOWS_MAX = 18;

/** GLSL for how much lighter a point `p` of a mesh is, from 0 to 1. Patterns make speed and rotation visible. */
const PATTERNS = {
  floor: '0.16 * stripes((p.z - 0.6 * abs(p.x)) / 4.0)',
  safe: '0.45 * abs(stripes(p.x / 3.5) - stripes(p.z / 3.5))',
  mover: '0.25 * stripes((p.x + p.z) / 2.5)',
  hazard: '0.9 * stripes((p.x + p.y + p.z) / 1.7)',
  wall: '0.25 * stripes(p.y / 0.9)',
  pad: '0.6 * stripes((p.z - abs(mod(p.x, 3.0) - 1.5)) / 1.5 + 1.5 * time)',
  wheel: '0.4 * stripes(atan(p.z, p.x) * 6.0 / PI2)',
  ball: '0.9 * stripes(atan(p.z, p.y) * 3.0 / PI2)',
  sea: '0.09 * stripes(0.6 * (sin(p.x * 0.21 + sin(p.z * 0.13 + 0.4 * time)) + sin(p.z * 0.17 + sin(p.x * 0.11))))',
};
export type Pattern = keyof typeof PATTERNS;

/** What all paints share. `marker` is the own racer, who gets a ring. A shadow's `w` is 1 / radius². */
export const uniforms = {
  time: { value: 0 },
  marker: { value: new THREE.Vector3() },
  shadows: { value: Array.from({ length: SHADOWS_MAX }, () => new THREE.Vector4()) },
};

type Caster = { at: THREE.Vector3Like; radius: number };
const NOWHERE: Caster = { at: { x: 0, y: -1000, z: 0 }, radius: 1 };

/** The floors draw round shadows themselves, so they fit slopes and edges without a shadow map. */
export function castShadows(casters: Caster[], own = NOWHERE.at) {
  uniforms.marker.value.copy(own);
  for (const [i, shadow] of uniforms.shadows.value.entries()) {
    const { at, radius } = casters[i] ?? NOWHERE;
    shadow.set(at.x, at.y, at.z, radius ** -2);
  }
}

/** A patterned material for a mesh with that scale and that size in the world. */
export function paint(color: string, pattern: Pattern, scale = new THREE.Vector3(1, 1, 1), size = scale) {
  const material = new THREE.MeshLambertMaterial({ color });
  const edge = pattern === 'wheel' ? 'reach.x - length(p.xz)' : 'min(reach.x - abs(p.x), reach.z - abs(p.z))';
  // A light rim and dark sides show where a floor ends.
  const rim = `
    diffuseColor.rgb *= mix(vec3(0.55, 0.5, 0.7), vec3(1.0), smoothstep(0.3, 0.5, up));
    light = mix(light, 0.85, 1.0 - smoothstep(0.3, 0.3 + fwidth(${edge}), ${edge})) * smoothstep(0.3, 0.5, up);`;
  const shadows = `
    float shade = 0.0;
    for (int i = 0; i < ${SHADOWS_MAX}; i++) {
      vec3 d = world - shadows[i].xyz;
      shade = max(shade, step(d.y, 0.5) * clamp(3.0 - 3.0 * dot(d.xz, d.xz) * shadows[i].w, 0.0, 1.0));
    }
    diffuseColor.rgb *= 1.0 - vec3(0.62, 0.62, 0.45) * shade * step(0.5, up);
    float ring = step(world.y - marker.y, 0.5) * step(0.5, up) * (0.12 - abs(distance(world.xz, marker.xz) - 0.85));
    diffuseColor.rgb = mix(diffuseColor.rgb, vec3(0.03, 0.01, 0.12), smoothstep(0.0, 0.02, ring));
    diffuseColor.rgb = mix(diffuseColor.rgb, vec3(1.0, 0.7, 0.05), smoothstep(0.04, 0.06, ring));`;
  const varyings = 'varying vec3 p, world; varying float up;';
  material.customProgramCacheKey = () => pattern;
  material.onBeforeCompile = (shader) => {
    Object.assign(shader.uniforms, uniforms, {
      scale: { value: scale },
      reach: { value: size.clone().divideScalar(2) },
    });
    shader.vertexShader = `${varyings} uniform vec3 scale;\n${shader.vertexShader}`.replace(
      '#include <fog_vertex>',
      `$&
      p = position * scale;
      world = (modelMatrix * vec4(position, 1.0)).xyz;
      up = normalize(transformedNormal * mat3(viewMatrix)).y;`,
    );
    shader.fragmentShader = `${varyings}
      uniform float time; uniform vec3 reach, marker; uniform vec4 shadows[${SHADOWS_MAX}];
      float stripes(float x) { float s = sin(6.2832 * x); return clamp(0.5 + s / (fwidth(s) + 1e-4), 0.0, 1.0); }
      ${shader.fragmentShader}`.replace(
      '#include <color_fragment>',
      `float light = ${PATTERNS[pattern]};
      ${['floor', 'safe', 'mover', 'wheel'].includes(pattern) ? rim : ''}
      diffuseColor.rgb = mix(diffuseColor.rgb, vec3(1.0), light);
      ${pattern === 'sea' || pattern === 'ball' ? '' : shadows}`,
    );
  };
  return material;
}
