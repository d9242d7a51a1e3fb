import { BackSide, Mesh, ShaderMaterial, SphereGeometry } from 'three';
import type { Daylight } from './daylight';
import { NIGHT } from './material';

const VERTEX = /* glsl */ `
varying vec3 vDirection;
void main() {
  vDirection = position;
  vec4 at = projectionMatrix * mat4(mat3(viewMatrix)) * vec4(position, 1.0);
  gl_Position = at.xyww;
}`;

const FRAGMENT = /* glsl */ `
uniform vec3 sun;
uniform vec3 horizon;
uniform vec3 zenith;
uniform vec3 clouds;
uniform float night;
uniform float time;
varying vec3 vDirection;

float dice(vec2 p) { return fract(sin(dot(p, vec2(127.1, 311.7))) * 43758.5453); }
float soft(vec2 p) {
  vec2 i = floor(p), f = fract(p);
  f = f * f * (3.0 - 2.0 * f);
  return mix(mix(dice(i), dice(i + vec2(1, 0)), f.x), mix(dice(i + vec2(0, 1)), dice(i + vec2(1, 1)), f.x), f.y);
}
float cloud(vec2 p) {
  float sum = 0.0, weight = 0.5;
  for (int i = 0; i < OCTAVES; i++) {
    sum += weight * soft(p);
    p = p * 2.13 + 17.0;
    weight *= 0.5;
  }
  return sum / (1.0 - weight * 2.0 + 0.0001);
}

// The moon stands opposite the sun. One cell in thirty has a star.
vec3 nightSky(vec3 direction) {
  vec3 cell = floor(direction * 90.0);
  float star = smoothstep(0.965, 1.0, dice(cell.xz + cell.y * 7.31));
  star *= 1.0 - smoothstep(0.05, 0.28, length(direction * 90.0 - cell - 0.5));
  float toMoon = max(-dot(direction, sun), 0.0);
  float disc = smoothstep(0.9986, 0.9989, toMoon);
  vec3 moon = vec3(0.8, 0.85, 0.95) * (1.0 - 0.4 * soft(direction.xy * 55.0));
  return mix(vec3(star) + vec3(0.03, 0.04, 0.08) * pow(toMoon, 90.0), moon, disc);
}

void main() {
  vec3 direction = normalize(vDirection);
  float up = max(direction.y, 0.0);
  vec3 colour = mix(horizon, zenith, 1.0 - pow(1.0 - up, 2.6));
  float toSun = max(dot(direction, sun), 0.0);
  float above = smoothstep(0.0, 0.04, up);
  colour += vec3(1.0, 0.78, 0.5) * (0.18 * pow(toSun, 12.0) + 0.35 * pow(toSun, 180.0)) * (1.0 - night) * above;
  colour = mix(colour, vec3(1.0, 0.97, 0.86) * 1.6, smoothstep(0.9990, 0.9994, toSun) * above);
  if (night > 0.0) colour += nightSky(direction) * night * above;
  if (direction.y > 0.02) {
    vec2 p = direction.xz / (direction.y + 0.12) * 1.35 + time * vec2(0.006, 0.003);
    float density = cloud(p);
    float cover = smoothstep(0.5, 0.78, density - 0.1 * night);
    float lit = 0.89;
    if (OCTAVES > 1) lit = 0.86 + 0.14 * smoothstep(0.5, 0.9, cloud(p + sun.xz * 0.18) - density + 0.62);
    colour = mix(colour, clouds * lit, cover * 0.88 * smoothstep(0.02, 0.22, direction.y));
  }
  gl_FragColor = vec4(colour, 1.0);
  #include <colorspace_fragment>
}`;

/**
 * The dome: gradient, sun, moon, stars and drifting clouds. Follows the camera by ignoring its position. Colours are
 * linear. It ends at the horizon, below which the scene's background shows.
 */
export class Sky {
  readonly mesh: Mesh;
  private readonly material: ShaderMaterial;

  constructor(daylight: Daylight) {
    this.material = new ShaderMaterial({
      vertexShader: VERTEX,
      fragmentShader: FRAGMENT,
      side: BackSide,
      depthWrite: false,
      defines: { OCTAVES: 3 },
      uniforms: {
        sun: { value: daylight.sun },
        horizon: { value: daylight.horizon },
        zenith: { value: daylight.zenith },
        clouds: { value: daylight.cloud },
        night: NIGHT,
        time: { value: 0 },
      },
    });
    this.mesh = new Mesh(new SphereGeometry(1, 32, 10, 0, 2 * Math.PI, 0, Math.PI / 2), this.material);
    this.mesh.frustumCulled = false;
    // Drawn after opaque objects, so that only the visible sky is shaded, and before translucent ones.
    this.mesh.renderOrder = 1;
  }

  set octaves(count: number) {
    this.material.defines['OCTAVES'] = count;
    this.material.needsUpdate = true;
  }

  set time(seconds: number) {
    this.material.uniforms['time']!.value = seconds;
  }
}
