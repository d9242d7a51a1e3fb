import type { Game, World } from 'egregore';
import { FollowCamera } from 'egregore/three';
import { MathUtils, Vector3 } from 'three';
import type { Course } from './course';
import { reducedMotion, toast } from './dom';
import { Highlight } from './highlight';
import { shout, showHeading, showRace, showScores } from './hud';
import { confetti } from './particles';
import { NAMED_PEOPLE_MAX, ordinal, poseOf, runnersOf, secondsLeft, standingsOf, type Runner } from './race';
import { play } from './sound';
import { camera } from './stage';
import { ROUNDS } from './themes';
import type { View } from './view';

/** The fly-over ends, and the scoreboard appears, this long before the end of their phases. */
const READY_SECONDS = 2.2;
const SCORES_SECONDS = 4.5;
/** For how long the camera stays with a racer who has finished. */
const CHEER_MS = 2000;
/** A race whose clock stands for this long has lost its server, although the connection may not have noticed yet. */
const STALL_MS = 800;

/** Decides what each phase of the race shows, and points the camera. */
export class Director {
  readonly #world: World;
  readonly #view: View;
  readonly #chase = new FollowCamera(camera);
  readonly #closeUp = new FollowCamera(camera, { distance: 8, height: 1.2 });
  /** The current phase, with the page's time and the rules' seconds left when it began. */
  #phase = { name: '', sinceMs: 0, seconds: 0 };
  #watched = { id: '', untilMs: 0 };
  #count = 0;
  #clock = { ticksLeft: 0, sinceMs: 0 };
  #highlight?: Highlight;

  constructor(world: World, view: View) {
    [this.#world, this.#view] = [world, view];
  }

  get #elapsedSeconds() {
    return (performance.now() - this.#phase.sinceMs) / 1000;
  }

  draw() {
    const world = this.#world;
    const race = world.races.get(0);
    if (!race) return;
    if (this.#phase.name !== `${race.round} ${race.phase}`) this.#begin(race);
    if (race.ticksLeft !== this.#clock.ticksLeft || race.phase === 'Lobby')
      this.#clock = { ticksLeft: race.ticksLeft, sinceMs: performance.now() };
    else if (world.status === 'live' && performance.now() - this.#clock.sinceMs > STALL_MS) toast('Reconnecting…', 0.5);
    const [course, runners, own] = [this.#view.course(race.round), runnersOf(world), world.racers.get(world.self)];
    if (this.#highlight?.isOver || secondsLeft(race) < SCORES_SECONDS) this.#highlight?.close();
    document.body.classList.toggle('racing', own?.place === 0 && race.phase !== 'Podium');
    course.showCheckpoint(own?.checkpoint ?? 0);
    showRace(world, race, course, runners);
    showScores(world, race, race.phase === 'Results' && Boolean(this.#highlight?.isOver) && this.#elapsedSeconds > 1);
    if (race.phase === 'Podium') return this.#drawPodium(race);
    if (this.#drawHighlight(course)) return;

    const watched = this.#watch(runners);
    this.#chase.distance = camera.aspect < 1 ? 11.5 : 10;
    this.#chase.height = camera.aspect < 1 ? 2.8 : 2;
    // The camera leans towards the middle of the course, and does not follow a racer into the sea.
    const target = { x: MathUtils.lerp(watched.x, course.x, 0.2), y: Math.max(watched.y, -1.5), z: watched.z };
    this.#chase.update(target, { yaw: 0, pitch: camera.aspect < 1 ? -0.48 : -0.38 });
    if (race.phase === 'Countdown') this.#introduce(race, course);
    else if (race.phase === 'Lobby') showHeading('', 'Warm up!');
    else showHeading(race.phase === 'Running' && watched !== world.me ? `Watching ${world.nameOf(watched.id)}` : '');
    const poses = runners.map((runner) => poseOf(runner, race, world.self));
    const isCrowded = runners.filter(({ racer }) => !racer.isBot).length > NAMED_PEOPLE_MAX;
    for (const pose of poses) if (isCrowded && !pose.isOwn) pose.tag = '';
    this.#view.draw(course, poses, world.obstacles);
  }

  #begin(race: Game.Race) {
    const isFirst = !this.#phase.name;
    this.#phase = { name: `${race.round} ${race.phase}`, sinceMs: performance.now(), seconds: secondsLeft(race) };
    document.body.dataset.phase = race.phase;
    this.#highlight?.close();
    this.#highlight = race.phase === 'Results' ? new Highlight(this.#world, Number(race.wonAtMs)) : undefined;
    if (race.phase === 'Countdown') this.#chase.snap();
    if (race.phase === 'Running') shout(isFirst ? 'Race to the finish!' : 'GO!', isFirst ? 2 : 0.8);
    if (race.phase === 'Results') shout('Round over!');
    if (race.phase === 'Lobby' || race.phase === 'Countdown') return;
    play(({ Running: 'go', Results: 'whistle', Podium: 'crown' } as const)[race.phase]);
  }

  /** The own racer, and after its finish the leading person or bot who still runs. */
  #watch(runners: Runner[]) {
    const running = runners.filter(({ racer }) => !racer.place);
    const find = (among: Runner[], id: string) => among.find(({ player }) => player.id === id);
    const current = find(running, this.#world.self) ?? find(running, this.#watched.id);
    const next = performance.now() > this.#watched.untilMs && (running.find(({ racer }) => !racer.isBot) ?? running[0]);
    const chosen = current ?? next;
    if (chosen) this.#watched = { id: chosen.player.id, untilMs: performance.now() + CHEER_MS };
    return find(runners, this.#watched.id)?.player ?? this.#world.me;
  }

  /** Flies from the finish back to where the chase camera is, and counts down. */
  #introduce(race: Game.Race, { theme, finish }: Course) {
    showHeading(`Round ${race.round + 1} of ${ROUNDS}`, theme.name, theme.tip);
    const count = Math.ceil(secondsLeft(race));
    if (count !== this.#count && count >= 1 && count <= 3) {
      shout(`${count}`, 1.2);
      play('count');
    }
    this.#count = count;
    const duration = this.#phase.seconds - READY_SECONDS;
    if (reducedMotion.matches || duration < 1) return;
    const left = 1 - MathUtils.smoothstep(this.#elapsedSeconds, 0, duration);
    camera.position.lerp(new Vector3(0, 19, 26).add(finish), left).y += 3 * Math.sin(Math.PI * left);
  }

  #drawHighlight(course: Course) {
    const [world, replay] = [this.#world, this.#highlight?.replay];
    const id = world.racers.find(({ place }) => place === 1)?.player;
    const [race, winner] = [replay?.races.get(0), replay?.players.find((player) => player.id === id)];
    if (!replay || !race || !winner) return false;
    showHeading('', 'Replay', `${world.nameOf(winner.id)} wins the round!`);
    // From ahead, from the middle of the course, and from above the finish's floor.
    this.#closeUp.update(winner, { yaw: Math.PI + 0.1 * (winner.x - course.x - 2), pitch: -0.55 });
    const poses = runnersOf(replay).map((runner) => ({ ...poseOf(runner, race, winner.id), tag: '' }));
    this.#view.draw(course, poses, replay.obstacles, replay.speed);
    return true;
  }

  #drawPodium(race: Game.Race) {
    const [world, { podium }] = [this.#world, this.#view];
    const standings = standingsOf(world);
    const place = standings.findIndex(({ player }) => player === world.self) + 1;
    const crowns = world.careers.get(world.self)?.crowns ?? 0;
    const career = crowns ? ` · Crowns: ${crowns}` : '';
    showHeading(
      '',
      place === 1 ? 'You win the crown!' : `${world.nameOf(standings[0]?.player ?? '')} wins!`,
      `You came ${ordinal(place)}${career} · Next race in ${Math.ceil(secondsLeft(race))}`,
    );
    const sway = reducedMotion.matches ? 0 : Math.sin(this.#elapsedSeconds / 2);
    camera.position.set(podium.x + 1.5 * sway, 4, camera.aspect < 1 ? 14 : 10);
    camera.lookAt(podium.x, 3.2, 0);
    confetti.burst({ x: podium.x + MathUtils.randFloatSpread(12), y: 7, z: MathUtils.randFloatSpread(5) }, 2, 4);
    const poses = standings.flatMap(({ player, seat }, i) => {
      const isOwn = player === world.self;
      const tag = isOwn ? 'YOU' : i < 3 ? world.nameOf(player) : '';
      // A narrow screen shows only the steps, so the player stands in front of them.
      const at = isOwn && i >= 3 ? { x: podium.x + 1.2, y: 0, z: 2.4 } : podium.spots[i];
      return at ? { seat, at, tag, isOwn, cheers: i < 3, hasCrown: i === 0 } : [];
    });
    this.#view.draw(podium, poses);
  }
}
