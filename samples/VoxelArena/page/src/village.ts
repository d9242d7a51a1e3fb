import type { Object3D } from 'three';
import type { Game, Player, World } from '/egregore.js';
import { dialogBox, type DialogBox } from '/modules/dialogs.js';
import { Ambience } from './ambience';
import { Chat } from './chat';
import { daysAt, hourOf, type Calendar } from './clock';
import {
  pointAhead,
  spreadByAngle,
  distanceBetween,
  nearestToCrosshair,
  angleBetween,
  yawTowards,
  type Point,
} from './facing';
import { Hand } from './hand';
import { element, isTouch, type Hud, type ToastLevel } from './hud';
import { Action, type Input } from './input';
import { Landmarks, SAFE_BLOCKS } from './landmarks';
import { Particles, type BurstName } from './particles';
import type { WorldScene } from './scene';
import type { Settings } from './settings';
import { wallBetween, yawAround } from './sight';
import { Sound, type SoundName } from './sound';
import { tagZoom } from './tags';
import { CROPS_MAX, VillageHud } from './villageHud';

const SCAN_MS = 100;
/** A little less than the rules allow, because the server may have slightly different positions for both parties. */
const TALK_BLOCKS = 3.7;
const STRIKE_BLOCKS = 3.2;
const STRIKE_MS = 450;
/** An NPC's name shows within this many blocks, unless a nearer NPC is within this angle of it. */
const NAME_BLOCKS = 18;
const NAME_RADIANS = 0.22;
const GOBLIN_HEALTH = 6;
const HINT_MS = 10_000;
/** The player draws the sword when a goblin is this near. */
const SWORD_BLOCKS = 12;
/** With a goblin this near, a blow that misses does not dig. */
const FIGHT_BLOCKS = 6;
/** A block snaps to the marked gap of a fence within reach, unless the player stands in that gap. */
const GAP_BLOCKS = { min: 1.6, max: 4.5 };
const DUSK_WARNING_HOUR = 19;
/**
 * The largest angle between the crosshair and an NPC: for the prompt and for a strike, and for a click that starts a
 * conversation.
 */
const FACING_RADIANS = 1;
const AIMING_RADIANS = 0.16;
/** The view turns to the NPC for this long when a conversation begins. It looks down, so that the box hides no face. */
const TURN_MS = 700;
const TALK_PITCH = -0.28;
/** Particles around the player start this far ahead, because they would otherwise fill the view. */
const BURST_BLOCKS = 2.5;

/** For each cue: its sound, whether that is positional, how its text is shown, and its particles. */
const CUES: Record<Game.CueKind, readonly [sound: SoundName, isPlaced: boolean, level: ToastLevel, burst?: BurstName]> =
  {
    Bought: ['coins', false, 'good'],
    Paid: ['fanfare', false, 'good', 'gold'],
    Progress: ['progress', false, 'good'],
    Struck: ['hit', true, 'info', 'hit'],
    Slain: ['slain', true, 'good', 'slain'],
    Hurt: ['hurt', true, 'warning'],
    Fainted: ['dusk', true, 'warning'],
    Ate: ['bite', true, 'good'],
    Alarm: ['bell', false, 'warning'],
    Arrested: ['hurt', true, 'warning'],
    Dusk: ['dusk', false, 'warning'],
    Dawn: ['dawn', false, 'good'],
    Stolen: ['growl', true, 'warning', 'leaves'],
    Hammer: ['anvil', true, 'info', 'sparks'],
    Blast: ['blast', true, 'info'],
  };

function labelOf({ kind, name }: { kind: string; name: string }): string {
  return kind === 'goblin' ? '' : name.toLowerCase() === kind ? name : `${name} · ${kind}`;
}

/** An action that the prompt offers. */
export interface Offer {
  text: string;
  use(): void;
}

/** The village on the page: its clock, NPCs, objective, combat, chat and sound. */
export class Village {
  readonly sound: Sound;
  /** What the prompt offers if there is nobody to talk to. */
  otherOffer: () => Offer | null = () => null;
  hour = 12;
  private readonly world: World;
  private readonly scene: WorldScene;
  private readonly input: Input;
  private readonly hud: Hud;
  private readonly display = new VillageHud();
  private readonly landmarks = new Landmarks();
  private readonly particles = new Particles();
  private readonly ambience: Ambience;
  private readonly hand: Hand;
  private readonly chat: Chat;
  private readonly dialog: DialogBox;
  private calendar: Calendar | null = null;
  private offer: Offer | null = null;
  private foe: Player | null = null;
  private attacker: Point | null = null;
  private hasExplainedFights = false;
  private turn: { to: Point; pitch: number; untilMs: number } | null = null;
  private isFighting = false;
  private isEvening = false;
  private isTalking = false;
  private hasFacedGoal = false;
  private scannedMs = 0;
  private swungMs = 0;

  constructor(world: World, scene: WorldScene, input: Input, hud: Hud, settings: Settings) {
    [this.world, this.scene, this.input, this.hud] = [world, scene, input, hud];
    this.sound = new Sound(settings, scene.camera.position, input);
    this.ambience = new Ambience(world, this.sound, this.particles);
    this.hand = new Hand(scene.camera);
    this.dialog = dialogBox(world);
    this.chat = new Chat(input, (text) => {
      const isSent = world.say(text);
      if (!isSent) hud.toast('warning', 'That was not sent. Wait a moment, and try again.');
      return isSent;
    });
    scene.people.group.add(this.landmarks.group, this.particles.points);
    this.bindWorld();
    this.bindControls();
  }

  /** Whether a conversation or the chat's field is open. */
  get isOpen(): boolean {
    return this.dialog.isOpen || this.chat.isOpen;
  }

  /** The block of a fence that the quest asks for, if the player can place it from here. */
  get gap(): [x: number, y: number, z: number] | null {
    const { at, isGap } = this.world.objectives.get(this.world.self) ?? {};
    if (!at || !isGap) return null;
    const blocks = distanceBetween(this.world.me, at);
    const isInside = this.world.me.y > at.y + 0.5 && blocks < GAP_BLOCKS.min;
    return blocks > GAP_BLOCKS.max || isInside ? null : [Math.floor(at.x), Math.floor(at.y) + 1, Math.floor(at.z)];
  }

  /** The NPCs in sight. */
  npcs(test: (kind: string) => boolean = () => true): Player[] {
    const { roles } = this.scene.people;
    return this.world.players.filter(({ id }) => roles.has(id) && test(roles.get(id)!.kind));
  }

  /** Call it before the scene is drawn. */
  frame(nowMs: number, deltaS: number): void {
    const { world, input, turn } = this;
    this.hour = hourOf(daysAt(this.calendar, world.timeMs));
    this.scene.daylight.set(this.hour);
    if (turn && nowMs < turn.untilMs) {
      const share = Math.min(1, deltaS * 7);
      input.yaw += angleBetween(input.yaw, yawTowards(world.me, turn.to)) * share;
      input.pitch += (turn.pitch - input.pitch) * share;
    }
    if (nowMs - this.scannedMs >= SCAN_MS) this.scanNearby(nowMs);
    this.landmarks.draw(world.me, this.scene.daylight.night, nowMs);
    this.hand.draw(deltaS);
    this.particles.draw(deltaS);
  }

  /** Returns true if the action was meant for an NPC, or came during a conversation, and so not for a block. */
  act(action: number, nowMs: number): boolean {
    if (this.dialog.isOpen) return true;
    if (action !== Action.Dig) return false;
    const isCooledDown = nowMs - this.swungMs >= STRIKE_MS;
    if (this.foe && !isCooledDown) return true;
    // A villager who walks past does not interrupt digging.
    const aimed = !this.isFighting && isCooledDown && Math.abs(this.input.pitch) < 0.6 && this.speaker(AIMING_RADIANS);
    if (aimed && distanceBetween(this.world.me, aimed) < (this.scene.target?.way ?? Infinity)) {
      void this.dialog.start(aimed.id);
      return true;
    }
    // A miss does not delay the next blow.
    if (this.foe || !this.isFighting) this.swungMs = nowMs;
    this.hand.swing();
    if (!this.isFighting) return false;
    this.sound.play('swing');
    if (this.foe) this.call(this.world.strike(this.foe.id));
    return true;
  }

  private bindWorld(): void {
    const { world, display } = this;
    const { roles, healths, outlaws } = this.scene.people;
    world.villages.onChange((now) => {
      this.calendar = now ? { midnightMs: Number(now.midnightMs), dayMs: now.dayMs } : null;
      this.landmarks.hasVillage = !!now;
    });
    world.npcs.onChange((now, before) => {
      if (now) roles.set(now.id, { kind: now.kind, label: labelOf(now) });
      else roles.delete(before!.id);
    });
    world.creatures.onChange((now, before) =>
      now ? healths.set(now.id, now.health / GOBLIN_HEALTH) : healths.delete(before!.id),
    );
    world.outlaws.onChange((now, before) => (now ? outlaws.add(now.player) : outlaws.delete(before!.player)));
    world.adventurers.onChange(() => display.showAdventurer(world.adventurers.get(world.self)));
    world.objectives.onChange(() => display.showObjective(world.objectives.get(world.self)));
    world.conversations.onChange((now, before) => {
      const npc = world.players.find(({ id }) => id === now?.npc);
      if (!npc) return;
      if (now!.lines.length > 0) this.sound.play('voice', npc);
      if (now!.npc !== before?.npc) this.turn = { to: npc, pitch: TALK_PITCH, untilMs: performance.now() + TURN_MS };
    });
    world.onCue((cue) => this.show(cue));
    world.onSay(({ id, name, text }) => {
      if (this.chat.add(name, text, id === world.self ? undefined : id)) this.sound.play('chat');
    });
  }

  private bindControls(): void {
    const { world, input } = this;
    const eat = () => this.call(world.eat());
    const onClick = (id: string, use: () => void) =>
      element(id).addEventListener('click', () => {
        // Space would otherwise press the button again.
        element(id).blur();
        use();
      });
    onClick('near', () => this.offer?.use());
    onClick('item-bread', eat);
    onClick('menu-abandon', () => this.call(world.abandonQuest()));
    addEventListener('keydown', (event) => {
      if (event.repeat || event.ctrlKey || event.metaKey || event.altKey || input.menu || this.isOpen) return;
      if (event.code === 'KeyT') this.offer?.use();
      else if (event.code === 'KeyQ') eat();
    });
  }

  private show({ kind, at, who, text }: Game.Cue): void {
    const { world, display } = this;
    const { people } = this.scene;
    const [sound, isPlaced, level, burst] = CUES[kind];
    this.sound.play(sound, isPlaced ? at : undefined);
    if (text) this.hud.toast(level, text);
    if (burst) this.particles.emit(burst, who === world.self ? pointAhead(at, this.input.yaw, BURST_BLOCKS) : at);
    if (kind === 'Struck' || kind === 'Hurt') people.figureOf(who)?.flinch();
    // A cue does not say who dealt the blow.
    if (kind === 'Hurt' || kind === 'Hammer') {
      const near = this.npcs((npc) => npc === (kind === 'Hurt' ? 'goblin' : 'smith'));
      for (const npc of near) if (distanceBetween(npc, at) < STRIKE_BLOCKS) people.figureOf(npc.id)?.strike();
    }
    if (who !== world.self) return;
    if (kind === 'Hurt') this.showBite();
    else if (kind === 'Fainted' || kind === 'Arrested') display.flash('fainted');
    else if (kind === 'Ate') display.flash('healed');
  }

  private showBite(): void {
    const { me } = this.world;
    const goblins = this.npcs((kind) => kind === 'goblin');
    this.attacker = goblins.sort((a, b) => distanceBetween(me, a) - distanceBetween(me, b))[0] ?? null;
    this.display.flash('hurt');
    if (this.attacker) this.display.showHit();
  }

  private explainFights(): void {
    this.hasExplainedFights = true;
    const instruction = isTouch() ? 'Dig turns into Strike' : 'click, or press E, to strike';
    this.hud.toast('warning', `A goblin! Get close and face it: ${instruction}.`, HINT_MS);
  }

  /** Updates the state that need not be recomputed in every frame. */
  private scanNearby(nowMs: number): void {
    const { world, input, display, scene } = this;
    const { me } = world;
    this.scannedMs = nowMs;
    if (this.isTalking && !this.dialog.isOpen) input.lock();
    this.isTalking = this.dialog.isOpen;
    element('hud').classList.toggle('talking', this.isTalking);

    const goblins = this.npcs((kind) => kind === 'goblin');
    const near = goblins.filter((at) => distanceBetween(me, at) < SWORD_BLOCKS);
    const exposed = near.filter((at) => !wallBetween(me, at, scene.chunks.solid));
    this.foe = nearestToCrosshair(me, input.yaw, exposed, STRIKE_BLOCKS, FACING_RADIANS);
    this.isFighting = exposed.some((at) => distanceBetween(me, at) < FIGHT_BLOCKS);
    if (near.length > 0 && !this.hasExplainedFights) this.explainFights();
    if (this.attacker) display.aimHit(angleBetween(input.yaw, yawTowards(me, this.attacker)));
    const npc = this.speaker(FACING_RADIANS);
    this.offer = npc
      ? { text: `Talk to ${world.npcs.get(npc.id)?.name}`, use: () => void this.dialog.start(npc.id) }
      : this.otherOffer();
    display.showFight(this.isFighting, this.foe !== null);
    display.showPrompt(input.menu || this.isTalking || this.isFighting || this.gap ? undefined : this.offer?.text);

    const own = world.adventurers.get(world.self);
    const isArmed = own?.hasSword && (!own.hasPickaxe || near.length > 0);
    this.hand.hold(this.isTalking ? null : isArmed ? 'sword' : own?.hasPickaxe ? 'pickaxe' : null);
    this.ambience.update(nowMs, scene.daylight.night, goblins);
    this.landmarks.foes.putOn(this.tops(goblins.filter((at) => distanceBetween(me, at) > STRIKE_BLOCKS)));
    this.showGoal();
    this.showNames();

    const village = world.villages.get(0);
    if (!village) return;
    display.showTime(daysAt(this.calendar, world.timeMs), village.isNight);
    const isEvening = Math.floor(this.hour) === DUSK_WARNING_HOUR;
    if (isEvening && !this.isEvening) this.hud.toast('info', 'The sun is setting. Goblins come at 21:00.');
    this.isEvening = isEvening;
    display.showCrops(village.isNight || village.crops < CROPS_MAX ? village.crops : null);
    const isSafe = village.isNight && Math.hypot(me.x, me.z) <= SAFE_BLOCKS;
    display.showLegalStatus(scene.people.outlaws.has(world.self) ? 'Outlaw' : isSafe ? 'Safe' : '');
  }

  private showGoal(): void {
    const { world, input, landmarks } = this;
    const objective = world.objectives.get(world.self);
    const npc = world.players.find(({ id }) => id === objective?.npc);
    const goal = npc ?? objective?.at ?? null;
    if (goal && !this.hasFacedGoal) {
      this.hasFacedGoal = true;
      if (input.yaw === 0 && input.pitch === 0) input.yaw = yawTowards(world.me, goal);
    }
    this.display.showDirection(
      goal && angleBetween(input.yaw, yawAround(world.me, goal, this.scene.chunks.solid)),
      goal ? distanceBetween(world.me, goal) : 0,
    );
    landmarks.point(this.isTalking ? null : goal, npc && this.tops([npc])[0], !!objective?.isSite);
    const givers = objective?.isQuest || this.isTalking ? [] : this.npcs((kind) => kind === 'traveller');
    landmarks.givers.putOn(this.tops(givers.filter((giver) => giver !== npc)));
  }

  private showNames(): void {
    const npcs = this.npcs((kind) => kind !== 'goblin');
    const named = spreadByAngle(this.world.me, npcs, NAME_BLOCKS, NAME_RADIANS * tagZoom());
    for (const npc of npcs) {
      const figure = this.scene.people.figureOf(npc.id);
      if (figure) figure.showsName = named.includes(npc);
    }
  }

  private tops(npcs: readonly Player[]): Object3D[] {
    return npcs.flatMap(({ id }) => this.scene.people.figureOf(id)?.top ?? []);
  }

  private speaker(radians: number): Player | null {
    const speakers = this.npcs((kind) => kind !== 'goblin');
    return nearestToCrosshair(this.world.me, this.input.yaw, speakers, TALK_BLOCKS, radians);
  }

  private call(pending: Promise<void>): void {
    pending.catch((error: Error) => this.hud.toast('warning', error.message));
  }
}
