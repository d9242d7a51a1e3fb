import type { Game } from '/egregore.js';
import { clockText } from './clock';
import { element, setText } from './hud';

const HEALTH_MAX = 10;
export const CROPS_MAX = 16;
const TINTS = { hurt: 'rgb(200 20 10 / 0.6)', fainted: 'rgb(0 0 0)', healed: 'rgb(110 220 110 / 0.4)' };

/** The village's part of the HUD: the goal, health, gold, items, the time, and the interaction prompt. */
export class VillageHud {
  readonly prompt = element('near');
  private readonly arrow = element('goal-arrow');
  private arrowRadians = 0;

  showAdventurer(adventurer: Game.Adventurer | undefined): void {
    element('items').hidden = !adventurer;
    if (!adventurer) return;
    const { health, gold, stone, bread, hasPickaxe, hasSword, hasArmour, hasBlade } = adventurer;
    element('item-sword').classList.toggle('steel', hasBlade);
    (element('health') as HTMLMeterElement).value = health / HEALTH_MAX;
    if (setText(element('gold'), String(gold))) pulse(element('gold'));
    const counts = { pickaxe: +hasPickaxe, sword: +hasSword, armour: +hasArmour, stone, bread };
    for (const [name, count] of Object.entries(counts)) {
      const item = element(`item-${name}`);
      const label = item.querySelector('span');
      item.hidden = count === 0;
      if (label && setText(label, String(count))) pulse(item);
    }
  }

  showObjective(objective: Game.Objective | undefined): void {
    element('goal').hidden = !objective;
    element('menu-abandon').hidden = !objective?.isQuest;
    if (!objective) return;
    const { title, text, progress, count } = objective;
    setText(element('goal-title'), title);
    setText(element('goal-count'), count > 0 ? `${progress} / ${count}` : '');
    if (setText(element('goal-text'), text)) pulse(element('goal'), 1.04);
    element('goal').style.setProperty('--progress', String(count > 0 ? progress / count : 0));
  }

  /** `angle` is how far the player must turn left to face the goal, in radians; null if the goal has no position. */
  showDirection(angle: number | null, blocks: number): void {
    element('goal-way').hidden = angle === null;
    if (angle === null) return;
    // Rotate the arrow in the shorter direction.
    this.arrowRadians = -angle + 2 * Math.PI * Math.round((this.arrowRadians + angle) / (2 * Math.PI));
    this.arrow.style.rotate = `${this.arrowRadians}rad`;
    setText(element('goal-distance'), `${Math.round(blocks)} m`);
  }

  showTime(days: number, isNight: boolean): void {
    element('status').hidden = false;
    element('status').classList.toggle('night', isNight);
    setText(element('day'), `Day ${Math.floor(days) + 1} · `);
    setText(element('time'), clockText(days));
  }

  /** Shows the number of crops at night, and by day until they have grown back. Null hides it. */
  showCrops(crops: number | null): void {
    if (setText(element('crops'), crops === null ? '' : `Crops ${crops} / ${CROPS_MAX}`)) pulse(element('crops'), 1.15);
  }

  showLegalStatus(status: 'Safe' | 'Outlaw' | ''): void {
    if (setText(element('standing'), status)) element('standing').dataset['standing'] = status;
  }

  showPrompt(text: string | undefined): void {
    this.prompt.hidden = !text;
    if (text) setText(element('near-text'), text);
  }

  showFight(isFighting: boolean, canHit: boolean): void {
    setText(element('touch-dig'), isFighting ? 'Strike' : 'Dig');
    element('hud').classList.toggle('fighting', isFighting);
    element('hud').classList.toggle('can-hit', canHit);
  }

  /** Shows the arrow towards an attacker for a moment. */
  showHit(): void {
    element('hit').animate({ opacity: [1, 1, 0] }, 1800);
  }

  /** `angle` is as in {@link showDirection}. */
  aimHit(angle: number): void {
    element('hit').style.rotate = `${-angle}rad`;
  }

  /** Tints the edges of the view for a moment. */
  flash(tint: keyof typeof TINTS): void {
    const clear = tint === 'fainted' ? TINTS.fainted : 'transparent';
    element('flash').style.background = `radial-gradient(${clear} 45%, ${TINTS[tint]})`;
    element('flash').animate({ opacity: [1, 0] }, { duration: tint === 'fainted' ? 2200 : 600, easing: 'ease-in' });
  }
}

function pulse(target: HTMLElement, scale = 1.35): void {
  if (!matchMedia('(prefers-reduced-motion: reduce)').matches) target.animate({ scale: [1, scale, 1] }, 350);
}
