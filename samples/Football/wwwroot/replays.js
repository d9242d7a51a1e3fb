// Goal replays, and a player for the whole match.
const $ = (selector) => document.querySelector(selector);

export class Replays {
  /** What the page draws in place of the live match, or null. */
  shown = null;
  #isBrief = false;

  constructor(world, { announce, share, showKick }) {
    Object.assign(this, { world, announce, showKick });
    $('#watch').onclick = () => this.open({});
    $('#live').onclick = () => this.close();
    $('#play').onclick = () => (this.shown.isPlaying ? this.shown.pause() : this.shown.play());
    $('#seek').oninput = ({ target }) => this.shown.seek(this.shown.startMs + Number(target.value));
    $('#speed').onchange = ({ target }) => (this.shown.speed = Number(target.value));
    $('#share').hidden = world.host !== null;
    $('#share').onclick = () => share(`?room=${world.room}&at=${Math.round(this.shown.timeMs)}`);
    world.onFrame(() => this.#update());
  }

  /** With `seconds`, it plays once, and returns to the live match. */
  async open({ seconds, atMs }) {
    try {
      this.shown = await this.world.replay({ seconds });
    } catch (error) {
      return this.announce(error.message, 4);
    }
    this.#isBrief = seconds !== undefined;
    $('#speed').value = '1';
    $('#seek').max = this.shown.endMs - this.shown.startMs;
    if (atMs) this.shown.seek(atMs);
    this.shown.onKick(this.showKick);
  }

  close() {
    this.shown?.close();
    this.shown = null;
  }

  #update() {
    // Kick-off does not wait for a goal's replay.
    const isOver = this.#isBrief && (!this.shown?.isPlaying || !this.world.scores.get(0)?.pauseTicks);
    if (isOver || this.shown?.isClosed) this.close();
    document.body.dataset.replay = !this.shown ? '' : this.#isBrief ? 'brief' : 'whole';
    if (!this.shown) return;
    $('#seek').value = this.shown.timeMs - this.shown.startMs;
    const label = this.shown.isPlaying ? 'Pause' : 'Play';
    if ($('#play').textContent !== label) $('#play').textContent = label;
  }
}
