import type { Game } from 'egregore';
import { loadLevel, Mirror, type Level } from 'egregore/three';
import { Bean, type Pose } from './bean';
import { Course } from './course';
import { castShadows } from './paint';
import { confetti, puffs } from './particles';
import { Podium } from './scenery';
import { play } from './sound';
import { camera, render, scene, setAir } from './stage';

/** Draws a set with its beans and obstacles. It does not know whether they are live, replayed or staged. */
export class View {
  readonly #level: Level;
  readonly #courses: Course[] = [];
  #podium?: Podium;
  readonly #obstacles: Mirror<Game.Obstacle>;
  readonly #beans = new Mirror<Pose, Bean>(scene, {
    key: ({ seat, tag, hasCrown }) => `${seat} ${hasCrown} ${tag}`,
    create: (pose) => new Bean(pose),
    update: (bean, pose) => {
      this.#bySeat.set(pose.seat, bean);
      const step = bean.animate(pose, this.#seconds);
      if (step) puffs.burst(pose.at, 4, 3, ['white']);
      if (step && pose.isOwn) play(step);
    },
    remove: (bean) => bean.release(),
  });
  readonly #bySeat = new Map<number, Bean>();
  #set?: Course | Podium;
  #seconds = 0;
  #drawnMs = 0;

  static async load() {
    // Signs and name tags are drawn once, so their font must be there first.
    const font = document.fonts.load('700 1em "Fredoka Variable"').catch(() => {});
    return new View((await Promise.all([loadLevel('levels/courses.glb'), font]))[0]);
  }

  private constructor(level: Level) {
    this.#level = level;
    this.#obstacles = new Mirror(scene, { key: ({ node }) => node, create: ({ node }) => level.model(node) });
  }

  /** Each set is built when it is first shown, so that a phone starts sooner. */
  course(number: number) {
    return (this.#courses[number] ??= new Course(this.#level, number));
  }

  get podium() {
    return (this.#podium ??= new Podium());
  }

  beanOf(seat: number) {
    return this.#bySeat.get(seat);
  }

  /** `speed` is below 1 in slow motion. */
  draw(set: Course | Podium, poses: Pose[], obstacles: Iterable<Game.Obstacle> = [], speed = 1) {
    if (set !== this.#set) {
      this.#set?.removeFromParent();
      scene.add((this.#set = set));
      setAir(set.theme.air);
    }
    this.#seconds = speed * Math.min(0.1, (performance.now() - this.#drawnMs) / 1000);
    this.#drawnMs = performance.now();
    this.#beans.sync(poses);
    this.#obstacles.sync(obstacles);
    for (const particles of [confetti, puffs]) particles.update(this.#seconds);
    const balls = [...this.#obstacles.objects.values()].filter(({ userData }) => userData.radius);
    // A ball that drops past the camera would cover the screen.
    for (const ball of balls) ball.visible = ball.position.distanceTo(camera.position) > 5;
    const casters = [
      ...poses.map(({ at }) => ({ at, radius: 0.62 })),
      ...balls.map(({ position, userData }) => ({ at: position, radius: userData.radius })),
    ];
    castShadows(casters, poses.find(({ isOwn }) => isOwn)?.at);
    render();
  }
}
