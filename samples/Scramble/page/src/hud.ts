import type { Game, World } from 'egregore';
import type { Course } from './course';
import { $, element, reducedMotion, write } from './dom';
import { ordinal, secondsLeft, SHOVE_COOLDOWN_MS, standingsOf, type Runner } from './race';
import { colourOf, ROUNDS } from './themes';

const SEATS = 32;
const SCORE_ROWS = 12;

const dot = (seat: number) => Object.assign(element('i'), { style: `background: ${colourOf(seat)}` });
const dots = Array.from({ length: SEATS }, (_, seat) => $('#track').appendChild(dot(seat)));
/** Each racer's points before the current round. */
const pointsBefore = new Map<string, number>();
let [shoutTimer, listed] = [0, ''];

function pop(selector: string) {
  if (!reducedMotion.matches) $(selector).animate({ scale: [0.4, 1.15, 1] }, { duration: 280, easing: 'ease-out' });
}

/** Shows a word or two in the middle of the screen. */
export function shout(text: string, seconds = 0.9) {
  write('#shout', text);
  pop('#shout');
  clearTimeout(shoutTimer);
  shoutTimer = setTimeout(() => write('#shout', ''), seconds * 1000);
}

export function showHeading(above = '', headline = '', below = '') {
  write('#above', above);
  write('#below', below);
  if (write('#headline', headline)) pop('#heading');
}

export function showRace(world: World, race: Game.Race, course: Course, runners: Runner[]) {
  const [own, seconds] = [world.racers.get(world.self), Math.ceil(secondsLeft(race))];
  write('#place', own ? ordinal(own.place || runners.findIndex(({ racer }) => racer.seat === own.seat) + 1) : '');
  write('#field', `/ ${runners.length}`);
  write('#clock', `${Math.floor(seconds / 60)}:${`${seconds % 60}`.padStart(2, '0')}`);
  $('#clock').classList.toggle('urgent', seconds <= 10);
  for (const [seat, marker] of dots.entries()) {
    const runner = runners.find(({ racer }) => racer.seat === seat);
    marker.hidden = !runner;
    marker.classList.toggle('own', seat === own?.seat);
    if (runner)
      marker.style.left = `${runner.racer.place ? 100 : (100 * course.progressAt(runner.player.z)).toFixed(1)}%`;
  }
  const charge = Math.min(
    1,
    1 - (Number(world.cooldowns.get(own?.seat ?? -1)?.endsAtMs ?? 0) - world.timeMs) / SHOVE_COOLDOWN_MS,
  );
  for (const selector of ['#hints', '.egregore-touch']) $(selector).style.setProperty('--charge', `${100 * charge}%`);
  for (const { racer } of runners) if (!racer.place) pointsBefore.set(racer.player, racer.points);
}

export function showScores(world: World, race: Game.Race, isShown: boolean) {
  $('#scores').hidden = !isShown;
  const standings = isShown ? standingsOf(world) : [];
  const summary = standings.map(({ player, points }) => `${player} ${points}`).join();
  if (summary === listed) return;
  if (!listed) pop('#scores');
  listed = summary;
  write(
    '#scores-title',
    race.round === ROUNDS - 1 ? 'Final scores' : `Scores after round ${race.round + 1} of ${ROUNDS}`,
  );
  // A player who is further down gets the last row.
  const lastIndex = Math.max(
    SCORE_ROWS - 1,
    standings.findIndex(({ player }) => player === world.self),
  );
  $('#rows').replaceChildren(
    ...standings.flatMap(({ player, seat, points }, i) => {
      if (i >= SCORE_ROWS - 1 && i !== lastIndex) return [];
      const gain = points - (pointsBefore.get(player) ?? points);
      return element(
        'li',
        player === world.self ? 'own' : '',
        `${i + 1}`,
        dot(seat),
        element('bdi', '', world.nameOf(player)),
        element('small', '', gain > 0 ? `+${gain}` : ''),
        element('b', '', `${points}`),
      );
    }),
  );
}
