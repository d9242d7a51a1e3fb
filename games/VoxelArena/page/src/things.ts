import { newestThings } from '/content.js';
import type { Game, World } from '/egregore.js';
import { Errand } from './errand';
import type { Hud } from './hud';
import type { Input } from './input';
import type { WorldScene } from './scene';
import { ThingMesh } from './thingMesh';
import { ThingPanel, withText, type Choice } from './thingPanel';
import './things.css';

/** As far as truth lets players take things and speak with somebody: `VoxelArenaGame.NearBlocks`. */
const NEAR_BLOCKS = 4;
const LOOK_MS = 200;
/** Things of the library that the panel offers; the workshop shows all. */
const LIBRARY_MAX = 8;
/** What stands before an answer: `DialogTalk.Choice`. */
const ANSWER = '-> ';

/** What players made: characters who talk, items on the ground, and the player's bag. */
export class Things {
  private readonly world: World;
  private readonly scene: WorldScene;
  private readonly input: Input;
  private readonly hud: Hud;
  private readonly panel: ThingPanel;
  private readonly meshes = new Map<bigint, ThingMesh<Game.Thing>>();
  private readonly errand: Errand;
  private readonly prompt = document.createElement('button');
  private readonly bag = withText('button', 'Bag');
  /** What `T` does: something with a thing, or the next step of the quest. */
  private near: Game.Thing | Errand | null = null;
  private lookedMs = 0;

  /** Loads the rules by which characters speak, and shows what is there. */
  static async begin(world: World, scene: WorldScene, input: Input, hud: Hud): Promise<Things> {
    await world.module('content').load();
    return new Things(world, scene, input, hud);
  }

  private constructor(world: World, scene: WorldScene, input: Input, hud: Hud) {
    [this.world, this.scene, this.input, this.hud] = [world, scene, input, hud];
    this.panel = new ThingPanel(input);
    this.errand = new Errand(world, scene.people.group);
    Object.assign(this.prompt, { id: 'near', type: 'button', hidden: true });
    Object.assign(this.bag, { id: 'open-bag', type: 'button', title: 'Bag (B)', hidden: true });
    this.prompt.addEventListener('click', () => this.use());
    this.bag.addEventListener('click', () => this.openBag());
    document.getElementById('hud')!.append(this.prompt);
    document.getElementById('corner')!.prepend(this.bag);
    window.addEventListener('keydown', (event) => {
      if (event.repeat || event.ctrlKey || event.metaKey || event.altKey || input.menu) return;
      if (event.code === 'KeyT') this.use();
      else if (event.code === 'KeyB') this.openBag();
    });
    world.things.onChange((now, before) => this.change(now, before));
    world.onChange(() => this.errand.read());
    world.belongings.onChange(() => (this.bag.hidden = this.carried.length === 0));
    world.onFrame(() => this.frame(performance.now()));
  }

  get isOpen(): boolean {
    return this.panel.isOpen;
  }

  private get carried(): Game.Belonging[] {
    return this.world.belongings.filter(({ owner }) => owner === this.world.self);
  }

  private change(now: Game.Thing | undefined, before: Game.Thing | undefined): void {
    const old = before && this.meshes.get(before.id);
    if (old) {
      this.meshes.delete(before.id);
      old.group.removeFromParent();
      old.dispose();
    }
    if (now?.kind !== 'Character' && now?.kind !== 'Item') return;
    const mesh = new ThingMesh(now);
    this.meshes.set(now.id, mesh);
    this.scene.people.group.add(mesh.group);
  }

  private frame(now: number): void {
    const eye = this.scene.camera.position;
    for (const mesh of this.meshes.values()) mesh.draw(eye, now / 1000);
    this.errand.mesh?.draw(eye, now / 1000);
    if (now - this.lookedMs < LOOK_MS) return;
    this.lookedMs = now;
    for (const mesh of this.meshes.values()) mesh.settle(this.scene.chunks.solid);
    this.errand.mesh?.settle(this.scene.chunks.solid);
    this.look();
  }

  /** Names what is within reach, preferably in front of the player. */
  private look(): void {
    const { x, z } = this.world.me;
    const [ahead, aside] = [-Math.cos(this.input.yaw), -Math.sin(this.input.yaw)];
    let least = Infinity;
    this.near = null;
    for (const { thing, group } of this.meshes.values()) {
      const [dx, dz] = [group.position.x - x, group.position.z - z];
      const way = Math.hypot(dx, dz);
      const far = way - (aside * dx + ahead * dz) / (way || 1);
      if (way > NEAR_BLOCKS || far >= least) continue;
      [least, this.near] = [far, thing];
    }
    if (this.errand.distance(this.input.yaw) <= NEAR_BLOCKS) this.near = this.errand;
    this.prompt.hidden = !this.near || this.input.menu;
    if (!this.near) return;
    const text =
      this.near instanceof Errand
        ? this.near.texts[2]!
        : `${this.near.kind === 'Item' ? 'Take' : 'Talk to'} ${this.near.name}`;
    if (this.prompt.lastChild?.textContent !== text) this.prompt.replaceChildren(withText('kbd', 'T'), ' ', text);
  }

  private use(): void {
    const { near } = this;
    if (near instanceof Errand) this.goOn(near);
    else if (near?.kind === 'Item') this.call(this.world.takeThing(near.id), `You have taken ${near.name}.`);
    else if (near) this.talk(near, near.id, []);
    this.prompt.hidden ||= this.input.menu;
  }

  /** A character speaks a dialog that was given to it, or by its own id one of its own. */
  private talk(character: Game.Thing, dialog: bigint, chosen: readonly number[]): void {
    const { world, panel } = this;
    const said = world.talk(dialog, Uint8Array.from(chosen));
    const answers = said.filter((line) => line.startsWith(ANSWER));
    const choices: Choice[] = answers.map((line, i) => ({
      text: line.slice(ANSWER.length),
      choose: () => this.talk(character, dialog, [...chosen, i]),
    }));
    if (chosen.length === 0 && dialog === character.id)
      for (const other of world.things.filter(({ speaker, kind }) => speaker === character.id && kind === 'Dialog'))
        choices.push({ text: other.name, aside: true, choose: () => this.talk(character, other.id, []) });
    if (chosen.length === 0)
      for (const quest of world.things.filter(({ speaker, kind }) => speaker === character.id && kind === 'Quest'))
        choices.push({ text: `Quest: ${quest.name}`, aside: true, choose: () => this.offer(quest) });
    if (answers.length === 0) choices.push({ text: 'Goodbye', choose: () => panel.close() });
    if (chosen.length === 0 && character.maker === world.self)
      choices.push({
        text: 'Send away',
        aside: true,
        choose: () => {
          panel.close();
          this.call(world.removeThing(character.id), `${character.name} has left.`);
        },
      });
    panel.show({
      title: character.name,
      creation: character.creation,
      lines: said.slice(0, said.length - answers.length),
      choices,
    });
  }

  private offer(quest: Game.Thing): void {
    const { world, panel } = this;
    panel.show({
      title: quest.name,
      creation: quest.creation,
      lines: world.texts(quest.id).slice(1, 2),
      choices: [
        {
          text: 'I will do it',
          choose: () => {
            panel.close();
            this.call(world.takeThing(quest.id), 'Follow the light.');
          },
        },
        { text: 'Not now', choose: () => panel.close() },
      ],
    });
  }

  /** The next step of the quest, here. */
  private goOn({ texts: [name = '', text = '', , ...answers] }: Errand): void {
    const { world, panel } = this;
    const before = world.adventurers.get(world.self);
    const choose = (path: number) => {
      panel.close();
      world.goOn(path).then(
        () => {
          const now = world.adventurers.get(world.self);
          if (now?.quest === 0n) this.hud.toast('good', `Done! ${now.gold - (before?.gold ?? 0)} gold, and a gift.`);
        },
        (error: Error) => this.hud.toast('warning', error.message),
      );
    };
    panel.show({
      title: name,
      lines: [text],
      choices: answers.length
        ? answers.map((answer, path) => ({ text: answer.slice(ANSWER.length), choose: () => choose(path) }))
        : [{ text: 'Done', choose: () => choose(0) }],
    });
  }

  /** What players have let in, to be put where the player stands. */
  openLibrary(): void {
    const { world, panel } = this;
    const things = newestThings(world.module('content'), LIBRARY_MAX);
    const choices: Choice[] = things.map(({ name, creation }) => ({
      text: name || 'A map',
      creation,
      choose: () => {
        panel.close();
        this.call(world.putThing(creation), `${name || 'A building'} is here.`);
      },
    }));
    choices.push({ text: 'To the workshop', aside: true, choose: () => location.assign('studio') });
    panel.show({
      title: 'Library',
      lines: [things.length ? 'What is to be here?' : 'It is empty. Make something, and share it with others.'],
      choices,
    });
  }

  private openBag(): void {
    const { world, panel, carried } = this;
    if (carried.length === 0) return;
    const earned = world.adventurers.get(world.self);
    panel.show({
      title: 'Bag',
      lines: earned?.gold ? [`${earned.gold} gold, ${earned.experience} experience`] : [],
      choices: carried.map((item) => ({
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
      lines: world.texts(item.id).slice(1),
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

  private call(asked: Promise<void>, done: string): void {
    asked.then(
      () => this.hud.toast('good', done),
      (error: Error) => this.hud.toast('warning', error.message),
    );
  }
}
