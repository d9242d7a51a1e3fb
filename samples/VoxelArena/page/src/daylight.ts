import { Color, MathUtils, Vector3 } from 'three';

const { smoothstep } = MathUtils;

/** A colour by day, at sunset and at night. */
const palette = (day: number, sunset: number, night: number) => ({
  day: new Color(day),
  sunset: new Color(sunset),
  night: new Color(night),
});
const HORIZON = palette(0xc4dcee, 0xf2a877, 0x1c2848);
const ZENITH = palette(0x7cafe5, 0x5a67a8, 0x080e24);
const CLOUD = palette(0xfffefc, 0xffc4a0, 0x2c3758);
const AMBIENT = palette(0xcfe4ff, 0xc9aeb0, 0x5669a0);
const GROUND = palette(0xa3937b, 0x8f7462, 0x39415e);
const DIRECT = palette(0xfff1d6, 0xffa862, 0x566ca6);
/** How far the sun's path leans from the zenith. */
const TILT = 0.5;
/** The rules' night lasts from 21:00 to 05:00, and twilight lies on either side of these hours. */
const SUNRISE = 5.2;
const DAY_HOURS = 15.2;

/** The colours and directions of light at an hour. It changes its members in place. */
export class Daylight {
  /** Unit vectors towards the sun, and towards the light that casts shadows: the sun, or the moon opposite to it. */
  readonly sun = new Vector3();
  readonly source = new Vector3();
  readonly horizon = new Color();
  readonly zenith = new Color();
  readonly cloud = new Color();
  readonly ambient = new Color();
  readonly ground = new Color();
  readonly direct = new Color();
  /** 0 by day, 1 at night. */
  night = 0;
  private sunset = 0;

  constructor() {
    this.set(12);
  }

  set(hour: number): void {
    const since = (hour - SUNRISE + 24) % 24;
    const angle = Math.PI * (since < DAY_HOURS ? since / DAY_HOURS : 1 + (since - DAY_HOURS) / (24 - DAY_HOURS));
    const height = Math.sin(angle);
    this.sun.set(Math.cos(angle), height * Math.cos(TILT), height * Math.sin(TILT));
    this.source.copy(this.sun).multiplyScalar(height < 0 ? -1 : 1);
    this.night = 1 - smoothstep(height, -0.22, 0.02);
    this.sunset = 1 - smoothstep(height, 0.03, 0.33);
    this.mix(this.horizon, HORIZON);
    this.mix(this.zenith, ZENITH);
    this.mix(this.cloud, CLOUD);
    this.mix(this.ambient, AMBIENT);
    this.mix(this.ground, GROUND);
    // It fades at the horizon, so that shadows do not jump when the moon takes over.
    this.mix(this.direct, DIRECT).multiplyScalar(smoothstep(Math.abs(height), 0, 0.15));
  }

  private mix(into: Color, { day, sunset, night }: typeof HORIZON): Color {
    return into.lerpColors(day, sunset, this.sunset).lerp(night, this.night);
  }
}
