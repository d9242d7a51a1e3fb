import {
  helping,
  join,
  linkWithStrangers,
  load,
  resumed,
  type Input as Held,
  type Player,
  type StatusChange,
  type World,
} from '/egregore.js';
import { Photos, Scenery } from '/modules/photos.js';
import { showAccount } from './account';
import { besideFace } from './aim';
import { blockOf, KINDS, type BlockKind } from './blocks';
import { BodyRows } from './body';
import { nearestToCrosshair } from './facing';
import { probeGraphics } from './graphics';
import { element, Hud, isTouch } from './hud';
import { Action, Button, Input } from './input';
import { PhotoMode } from './photo';
import { AutoQuality, FIRST, LEVELS, SOFTWARE_MAX } from './quality';
import { WorldScene } from './scene';
import { Screens } from './screens';
import { helpedDistance, loadSettings, type Settings } from './settings';
import { isStepAhead } from './sight';
import type { PlacedAssets } from './things';
import { Village } from './village';

const HUD_MS = 200;
/** The first seconds are reserved for loading the terrain around the player. */
const AUTO_QUALITY_AFTER_MS = 10_000;
/** Until .NET generates the terrain, the server sends it, and the view ends after this many chunks. */
const EARLY_VIEW_DISTANCE = 2;
const HOTBAR_SLOTS = 12;
/** The number of frame times stored for {@link VoxelArena.takeStepTimes}: twenty seconds at 60 frames per second. */
const STEP_TIMES_MAX = 1200;
/** How far away a blast may be: `Blasting.BlastReachBlocks`. */
const BLAST_BLOCKS = 24;
const BLAST_RADIUS = 3;
const WIDE_BLAST_RADIUS = 4;
/** The largest angle from the crosshair at which a player can be selected for a report. */
const REPORT_RADIANS = 0.3;

/** Returns a sentence about a feature that the browser lacks, or null. */
function missingFeature(): string | null {
  if (typeof WebAssembly === 'undefined') return 'This browser does not support WebAssembly.';
  if (!probeGraphics().webgl2)
    return 'WebGL 2 is not available. Turn on hardware acceleration, or try another browser.';
  if (!globalThis.crypto?.subtle)
    return 'From another device this needs HTTPS: serve with --lan, and open the address shown.';
  return null;
}

/** Runs the page: start screen, world, loop. Resolves with null if the player cannot enter. */
export async function startGame(): Promise<VoxelArena | null> {
  const settings = loadSettings();
  const screens = new Screens(settings);
  const hud = new Hud();
  const missing = missingFeature();
  if (missing) {
    screens.fatal('This browser cannot show the world', missing);
    return null;
  }

  const consent = element('strangers').querySelector('input')!;
  consent.checked = linkWithStrangers();
  consent.onchange = () => linkWithStrangers(consent.checked);
  const knownName = resumed()?.name ?? new URLSearchParams(location.search).get('walk');
  // .NET loads while the player types a name. `join` does not wait for it.
  if (knownName === null) load({ onProgress: (share) => screens.downloading(share) }).catch(() => {});
  // If the server is unreachable, the links to the account's page remain.
  showAccount().catch(() => {});
  const name = await screens.waitForEntry(knownName);
  element('menu-helping').before(element('strangers'));
  const input = new Input(element('world'), settings);
  element('hud').hidden = false;
  screens.attach(input);
  screens.loading('Walking in…');
  element('world').focus();
  // Request the lock now, while the player's click still counts as a user gesture.
  input.lock();
  let isIn = false;
  const onStatus = ({ status, text, end }: StatusChange) => {
    if (status === 'connecting' && text && !isIn) screens.loading(text);
    if (!end) return;
    element('banner').hidden = true;
    screens.loading(null);
    screens.fatal(end.title, end.text, end.button);
  };
  // The reason for a refusal is already on screen. `showLoading` loads .NET, so that the ground comes first.
  const world = await join({ name, onStatus, runtime: 'never' }).catch(() => null);
  if (!world) return null;
  isIn = true;
  if (typeof RTCPeerConnection === 'undefined')
    hud.toast('warning', 'This browser has no WebRTC: others reach you through the server only.');
  const game = new VoxelArena(world, screens, hud, input, settings);
  void offerToHelp(world, hud);
  return game;
}

/**
 * The menu always shows the control. The corner shows it while the player helps, and to ask desktop users for consent.
 */
async function offerToHelp(world: World, hud: Hud): Promise<void> {
  try {
    const help = await helping();
    help.host(world.module('npcs'));
    help.showControl(element('helping'));
    help.showControl(element('menu-helping'));
    const show = () => {
      element('helping').hidden = help.status === 'declined' || (help.status === 'unasked' && isTouch());
    };
    help.onChange(show);
    show();
  } catch {
    hud.toast('warning', 'A part of the game did not load. Reload the page.');
  }
}

/** The running game, from the moment the player has joined. */
export class VoxelArena {
  readonly world: World;
  readonly input: Input;
  readonly scene: WorldScene;
  readonly photo: PhotoMode;
  readonly village: Village;
  framesPerSecond = 0;
  stepMs = 0;
  drawMs = 0;
  /** From navigation to the first drawn frame with ground under the player; 0 before it. */
  walkingAfterMs = 0;
  private isAutoQualityOn = false;
  private readonly screens: Screens;
  private readonly hud: Hud;
  private readonly settings: Settings;
  private readonly kinds = KINDS.filter((kind) => kind.placeable).slice(0, HOTBAR_SLOTS);
  private readonly quality: AutoQuality;
  private readonly bodies: BodyRows;
  /** Draws player-made assets. It is loaded on demand. */
  private things: Promise<PlacedAssets | null> | null = null;
  private isAssetPanelOpen = () => false;
  private stepTimes: number[] = [];
  private slot = 0;
  private lastDrawMs = 0;
  private hudAtMs = 0;
  /** Why the server is unreachable; empty while it is reachable. */
  private disconnectText = '';

  constructor(world: World, screens: Screens, hud: Hud, input: Input, settings: Settings) {
    this.world = world;
    this.screens = screens;
    this.hud = hud;
    this.input = input;
    this.settings = settings;
    const isDrawn = new URLSearchParams(location.search).get('draw') !== 'off';
    const scenery = new Scenery(world.module('scenery'));
    this.scene = new WorldScene(element('world') as HTMLCanvasElement, world, scenery, KINDS, isDrawn);
    this.quality = this.scene.software
      ? new AutoQuality(FIRST.software, SOFTWARE_MAX)
      : new AutoQuality(FIRST.graphics);
    this.photo = new PhotoMode(new Photos(world.module('photos')));
    this.bodies = new BodyRows(world.self);
    this.village = new Village(world, this.scene, input, hud, settings);
    this.bindInput();
    this.bindScreens();
    this.bindWorld();
    this.applyQuality();
  }

  /** The block kind selected in the hotbar. */
  get selected(): BlockKind {
    return this.kinds[this.slot]!;
  }

  /** The other players in sight, without NPCs. */
  get others(): Player[] {
    return this.world.players.slice(1).filter(({ id }) => !this.world.npcs.get(id));
  }

  select(slot: number): void {
    this.slot = ((slot % this.kinds.length) + this.kinds.length) % this.kinds.length;
    this.hud.select(this.slot, this.selected.name);
  }

  selectKind(id: number): boolean {
    const slot = this.kinds.findIndex((k) => k.id === id);
    if (slot >= 0) this.select(slot);
    return slot >= 0;
  }

  /** See `stepTimes` of the debug handle. */
  takeStepTimes(): number[] {
    return this.stepTimes.splice(0);
  }

  private bindWorld(): void {
    const { world, scene, hud } = this;
    this.call(world.setName(world.me.name, 0));
    world.move(() => this.held());
    world.blocks.onChange((now, before) => {
      const { x, z } = blockOf((now ?? before)!.at);
      scene.chunks.touch(x >> 4, z >> 4);
    });
    world.bodies.onChange(this.bodies.changed);
    world.onChange(() => scene.receive(this.bodies.take(), performance.now()));
    world.onChange(() => {
      if (!this.things && this.hasAssets()) void this.loadAssets();
    });
    world.onFrame(() => this.frame(performance.now()));
    world.onNotice((text) => hud.toast('warning', text));
    world.onStatus(({ status, text }) => {
      if (status === 'live') hud.toast('good', 'The server is back.');
      else this.photo.lose();
      this.disconnectText = status === 'connecting' ? text : '';
    });
  }

  private hasAssets(): boolean {
    const { world } = this;
    return world.things.size > 0 || !!world.belongings.find(({ owner }) => owner === world.self);
  }

  /** Players validate each other while the server is down, and by then it is too late to download the code for that. */
  private startAutoQuality(now: number): void {
    const { world, walkingAfterMs } = this;
    if (this.isAutoQualityOn || walkingAfterMs === 0 || now - walkingAfterMs < AUTO_QUALITY_AFTER_MS) return;
    if (world.status !== 'live' || this.others.length === 0) return;
    this.isAutoQualityOn = true;
    world
      .module('judges')
      .load()
      .catch(() => this.hud.toast('warning', 'A part of the game did not load. Reload the page.'));
  }

  private loadAssets(): Promise<PlacedAssets | null> {
    this.things ??= import('./things').then(
      ({ PlacedAssets }) => PlacedAssets.begin(this.world, this.scene, this.input, this.hud, this.village),
      () => null,
    );
    void this.things.then((things) => (this.isAssetPanelOpen = () => things?.isOpen ?? false));
    return this.things;
  }

  /** The current input. The player cannot move until the terrain is drawn. */
  private held(): Held {
    const { input } = this;
    return {
      buttons: this.walkingAfterMs > 0 ? this.buttons() : 0,
      yaw: Math.round((input.yaw / (2 * Math.PI)) * 65_536) & 0xffff,
      pitch: Math.round((input.pitch / (Math.PI / 2)) * 127),
    };
  }

  /** Both thumbs are busy on a touch screen, so there the player jumps onto a block by walking against it. */
  private buttons(): number {
    const buttons = this.input.buttons(performance.now());
    const mayJump = (buttons & Button.Forward) !== 0 && isTouch();
    return mayJump && isStepAhead(this.world.me, this.input.yaw, this.scene.chunks.solid)
      ? buttons | Button.Jump
      : buttons;
  }

  private frame(now: number): void {
    this.stepMs += (this.world.stepMs - this.stepMs) * 0.05;
    if (this.stepTimes.length === STEP_TIMES_MAX) this.stepTimes.shift();
    this.stepTimes.push(this.world.stepMs);
    this.act(this.input.action(now));

    const elapsed = now - (this.lastDrawMs || now);
    this.lastDrawMs = now;
    const deltaS = Math.min(elapsed, 250) / 1000;
    const before = performance.now();
    this.village.frame(now, deltaS);
    // Photo mode freezes the view, which leaves the processor free for ray tracing.
    if (!this.photo.isOpen) this.scene.draw(this.world.players, this.input.yaw, this.input.pitch, now, deltaS);
    this.drawMs += (performance.now() - before - this.drawMs) * 0.05;
    if (elapsed > 0) this.framesPerSecond += (1000 / elapsed - this.framesPerSecond) * 0.06;
    if (this.settings.quality === 'auto' && this.walkingAfterMs > 0 && this.quality.frame(elapsed, now))
      this.applyQuality();
    this.showLoading();
    if (now - this.hudAtMs >= HUD_MS) {
      this.hudAtMs = now;
      this.startAutoQuality(now);
      this.hud.update(this.world, this.disconnectText);
    }
  }

  private act(action: number): void {
    if (action === Action.None || this.village.act(action, performance.now())) return;
    const { world, input, scene } = this;
    const { yaw, pitch } = this.held() as Required<Held>;
    if (action === Action.Throw) return this.call(world.throwCrate(yaw, pitch));
    const { gap } = this.village;
    if (action === Action.Place && gap) {
      // The marker moves on a moment after its gap is filled.
      if (!scene.chunks.solid(...gap)) this.call(world.placeBlock(...gap, this.selected.name));
      return;
    }
    const target = scene.aim(world.me, input.yaw, input.pitch, action === Action.Blast ? BLAST_BLOCKS : undefined);
    if (action === Action.Blast) {
      const isWide = (input.buttons(performance.now()) & Button.Run) !== 0;
      if (target) this.call(world.blast(target.x, target.y, target.z, isWide ? WIDE_BLAST_RADIUS : BLAST_RADIUS));
      else this.hud.toast('info', `There is nothing to blast within ${BLAST_BLOCKS} blocks.`);
    } else if (target && action === Action.Dig) this.call(world.digBlock(target.x, target.y, target.z));
    else if (target && action === Action.Place) this.call(world.placeBlock(...besideFace(target), this.selected.name));
    else if (target && action === Action.Crate) this.call(world.placeCrate(...besideFace(target)));
    else if (action === Action.Crate) this.hud.toast('info', 'Aim at the spot where you want the crate.');
  }

  /** Shows why the server rejects a call. A lost connection is already reported on screen. */
  private call(pending: Promise<void>): void {
    pending.catch((error: Error) => {
      if (this.world.status !== 'refused') this.hud.toast('warning', error.message);
    });
  }

  /** Reports the player under the crosshair. */
  private report(): void {
    const { world, hud, input } = this;
    const player = nearestToCrosshair(world.me, input.yaw, this.others, Infinity, REPORT_RADIANS);
    if (!player) hud.toast('info', 'Look at the player you want to report, and press K.');
    else if (world.report(player.id, 'breaks the rules'))
      hud.toast('good', `You have reported ${player.name}. Nearby players will check the report.`);
    else hud.toast('warning', 'You cannot report players while the server is unreachable.');
  }

  private openPhoto(): void {
    if (this.walkingAfterMs === 0 || this.photo.isOpen) return;
    this.input.menu = true;
    this.photo.open({ ...this.scene.view, yaw: this.input.yaw, pitch: this.input.pitch });
    document.exitPointerLock?.();
  }

  private showLoading(): void {
    if (this.walkingAfterMs > 0) return;
    const shown = this.scene.chunks.shownNear(this.world.me.x, this.world.me.z);
    if (shown < 1) {
      this.screens.loading('Laying out the ground…', shown);
      return;
    }
    this.walkingAfterMs = performance.now();
    this.world.loadRuntime().then(() => this.applyQuality(), console.warn);
    this.screens.loading(null);
    if (isTouch()) this.hud.toast('info', 'Drag on the left to walk, on the right to look.');
    else
      this.hud.toast(
        'info',
        `W, A, S and D walk. ${this.input.locked ? 'H shows all keys.' : 'Click to look around.'}`,
      );
  }

  private get viewDistance(): number {
    if (!this.world.hasRuntime) return EARLY_VIEW_DISTANCE;
    return this.settings.viewDistance || this.level.viewDistance;
  }

  private get level() {
    return LEVELS.find((l) => l.name === this.settings.quality) ?? LEVELS[this.quality.level]!;
  }

  private applyQuality(): void {
    this.scene.setQuality(this.level, this.viewDistance);
    this.scene.helpedDistance = helpedDistance(this.level, this.settings);
  }

  private bindScreens(): void {
    this.screens.onSettings = () => this.applyQuality();
    window.addEventListener('resize', () => this.scene.resize());
    this.screens.onPhoto = () => this.openPhoto();
    this.screens.onNetwork = () => void this.world.toggleNetwork().catch(console.warn);
    this.screens.onLibrary = () => void this.loadAssets().then((things) => things?.openLibrary());
    this.screens.onReport = () => this.report();
    this.screens.isCovered = () => this.photo.isOpen || this.isAssetPanelOpen() || this.village.isOpen;
    this.photo.onClose = () => {
      this.input.menu = false;
      this.input.lock();
      element('world').focus();
    };
  }

  private bindInput(): void {
    this.hud.setHotbar(this.kinds);
    this.hud.onPick = (slot) => this.select(slot);
    this.input.onSlot = (slot) => {
      if (slot < this.kinds.length) this.select(slot);
    };
    this.input.onWheel = (by) => this.select(this.slot + by);
    this.select(0);
    if (matchMedia('(pointer: coarse)').matches) document.body.classList.add('touch');
    window.addEventListener('touchstart', () => document.body.classList.add('touch'), { once: true, passive: true });
    element('touch-more').addEventListener('click', () => {
      element('touch-more').ariaExpanded = String(!element('touch-bodies').toggleAttribute('hidden'));
    });
    this.input.attachTouch(element('stick'), element('knob'), {
      jump: element('touch-jump'),
      dig: element('touch-dig'),
      place: element('touch-place'),
      throw: element('touch-throw'),
      crate: element('touch-crate'),
      blast: element('touch-blast'),
    });
  }
}
