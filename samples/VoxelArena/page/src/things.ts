import { newestAssets } from '/content.js';
import type { Game, World } from '/egregore.js';
import { nearestToCrosshair } from './facing';
import { element, type Hud } from './hud';
import type { Input } from './input';
import type { WorldScene } from './scene';
import { Picture, AssetMesh } from './thingMesh';
import { AssetPanel, withText, type Choice } from './thingPanel';
import type { Offer, Village } from './village';
import './things.css';

/** The distance within which the server lets players take items: `Creations.NearBlocks`. */
const NEAR_BLOCKS = 4;
const SETTLE_MS = 200;
/** The maximum number of library assets in the panel. The studio shows all of them. */
const LIBRARY_MAX = 8;
const CHARACTER_BLOCKS = 2.1;

/** Player-made assets: the images of characters, items on the ground, and the player's bag. */
export class PlacedAssets {
  private readonly world: World;
  private readonly scene: WorldScene;
  private readonly input: Input;
  private readonly hud: Hud;
  private readonly panel: AssetPanel;
  private readonly meshes = new Map<bigint, AssetMesh>();
  private readonly bag = withText('button', 'Bag');
  private settledMs = 0;

  /** Loads the code that reads assets, and shows the existing ones. */
  static async begin(world: World, scene: WorldScene, input: Input, hud: Hud, village: Village): Promise<PlacedAssets> {
    await world.module('content').load();
    const things = new PlacedAssets(world, scene, input, hud);
    village.otherOffer = () => things.offer();
    return things;
  }

  private constructor(world: World, scene: WorldScene, input: Input, hud: Hud) {
    [this.world, this.scene, this.input, this.hud] = [world, scene, input, hud];
    this.panel = new AssetPanel(input);
    Object.assign(this.bag, { id: 'open-bag', type: 'button', title: 'Bag (B)', hidden: true });
    this.bag.addEventListener('click', () => this.openBag());
    element('corner').prepend(this.bag);
    window.addEventListener('keydown', (event) => {
      if (event.repeat || event.ctrlKey || event.metaKey || event.altKey || input.menu) return;
      if (event.code === 'KeyB') this.openBag();
    });
    world.things.onChange((now, before) => {
      this.change(now, before);
      this.applyNpcSprites();
    });
    world.inhabitants.onChange(() => this.applyNpcSprites());
    world.belongings.onChange(() => (this.bag.hidden = this.inventory.length === 0));
    world.onFrame(() => this.frame(performance.now()));
  }

  get isOpen(): boolean {
    return this.panel.isOpen;
  }

  private get inventory(): Game.Belonging[] {
    return this.world.belongings.filter(({ owner }) => owner === this.world.self);
  }

  private change(now: Game.Thing | undefined, before: Game.Thing | undefined): void {
    if (before) this.meshes.get(before.id)?.dispose();
    if (before) this.meshes.delete(before.id);
    if (now?.kind !== 'Item') return;
    const mesh = new AssetMesh(now);
    this.meshes.set(now.id, mesh);
    this.scene.people.group.add(mesh.group);
  }

  /** Gives each NPC that was made in the studio its drawing, once both of its rows are in sight. */
  private applyNpcSprites(): void {
    const { world } = this;
    const pictures = this.scene.people.pictures as Map<string, Picture>;
    for (const [npc, picture] of pictures) {
      if (world.inhabitants.get(npc)) continue;
      picture.discard();
      pictures.delete(npc);
    }
    for (const { npc, thing } of world.inhabitants) {
      const creation = world.things.get(thing)?.creation;
      if (creation && !pictures.has(npc)) pictures.set(npc, new Picture(creation, CHARACTER_BLOCKS));
    }
  }

  private frame(now: number): void {
    const eye = this.scene.camera.position;
    for (const mesh of this.meshes.values()) mesh.draw(eye, now / 1000);
    if (now - this.settledMs < SETTLE_MS) return;
    this.settledMs = now;
    for (const mesh of this.meshes.values()) mesh.settle(this.scene.chunks.solid);
  }

  /** The item within reach that is nearest to the crosshair. */
  private offer(): Offer | null {
    const items = [...this.meshes.values()].map(({ thing, group }) => ({ ...group.position, thing }));
    const item = nearestToCrosshair(this.world.me, this.input.yaw, items, NEAR_BLOCKS, Math.PI)?.thing;
    if (!item) return null;
    const use = () => this.call(this.world.takeThing(item.id), `You have taken ${item.name}.`);
    return { text: `Take ${item.name}`, use };
  }

  /** Lists the accepted assets, which the player can place at its position. */
  openLibrary(): void {
    const { world, panel } = this;
    const things = newestAssets(world.module('content'), LIBRARY_MAX);
    const choices: Choice[] = things.map(({ name, bytes: creation }) => ({
      text: name || 'A map',
      creation,
      choose: () => {
        panel.close();
        this.call(world.putThing(creation), `${name || 'A building'} is here.`);
      },
    }));
    for (const { id, name } of world.things.filter(({ kind, maker }) => kind === 'Character' && maker === world.self))
      choices.push({
        text: `Send ${name} away`,
        aside: true,
        choose: () => {
          panel.close();
          this.call(world.removeThing(id), `${name} has left.`);
        },
      });
    choices.push({ text: 'To the studio', aside: true, choose: () => location.assign('studio') });
    panel.show({
      title: 'Library',
      lines: [things.length ? 'Choose what to place.' : 'It is empty. Make something, and share it with others.'],
      choices,
    });
  }

  private openBag(): void {
    const { panel, inventory } = this;
    if (inventory.length === 0) return;
    panel.show({
      title: 'Bag',
      lines: [],
      choices: inventory.map((item) => ({
        text: item.name,
        creation: item.creation,
        choose: () => this.openItem(item),
      })),
    });
  }

  private openItem(item: Game.Belonging): void {
    const { world, panel } = this;
    panel.show({
      title: item.name,
      creation: item.creation,
      lines: world.texts(item.id)!.slice(1),
      choices: [
        {
          text: 'Drop it',
          choose: () => {
            panel.close();
            this.call(world.dropThing(item.id), `You have dropped ${item.name}.`);
          },
        },
        { text: 'Keep it', choose: () => panel.close() },
      ],
    });
  }

  private call(pending: Promise<void>, done: string): void {
    pending.then(
      () => this.hud.toast('good', done),
      (error: Error) => this.hud.toast('warning', error.message),
    );
  }
}
