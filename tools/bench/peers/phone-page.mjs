// The functions that phone.mjs runs in its pages.

/** Plays with the bots, and defines `measure`. It resolves when the room is full, and the match runs. */
export async function play({ sample, players }) {
  const [DECIDE_MS, LOOK_MS, AXIS_MAX, MOVING_UNITS] = [250, 1_000, 127, 0.2];
  const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
  const { join, linkWithStrangers } = await import('/egregore.js');
  linkWithStrangers(true);
  const world = await join({ name: 'Phone', room: 'bots-0' });
  await world.loadRuntime();
  world.setPrediction('full');

  // Other keys four times a second, with a kick, a shot or a jump in every third turn.
  world.move(() => {
    const turn = Math.floor(performance.now() / DECIDE_MS);
    const [x, y] = [Math.cos(turn * turn), Math.sin(turn * turn)].map((tilt) => AXIS_MAX * Math.round(tilt));
    const isPressed = turn % 3 === 0;
    return sample === 'Football' ? { move: { x, y }, kick: isPressed } : { x, y, buttons: Number(isPressed) };
  });
  const people = () => world.players.filter(({ id }) => !world.botPlays(id));
  while (people().length < players) await sleep(DECIDE_MS);
  if (sample === 'Scramble') {
    await world.start();
    while (world.races.get(0).phase !== 'Running') await sleep(DECIDE_MS);
  }

  const placeOf = (player) => ({ z: 0, ...(world.discs?.find((disc) => disc.player === player.id)?.at ?? player) });
  const distance = (a, b) => Math.hypot(a.x - b.x, a.y - b.y, a.z - b.z);
  window.measure = async (ms) => {
    const [begunMs, looks] = [performance.now(), []];
    let frames = 0;
    world.onFrame(() => frames++);
    while (performance.now() - begunMs < ms) {
      const before = new Map(people().map((player) => [player.id, placeOf(player)]));
      await sleep(LOOK_MS);
      const hasMoved = (player) => distance(placeOf(player), before.get(player.id) ?? {}) > MOVING_UNITS;
      const links = people().filter(({ way }) => way === 'direct').length;
      looks.push({ present: people().length, moving: people().filter(hasMoved).length, links });
    }
    const mean = (name) => Math.round(looks.reduce((sum, look) => sum + look[name], 0) / looks.length);
    return {
      frames,
      elapsedMs: performance.now() - begunMs,
      crowd: `on average ${mean('present')} people, ${mean('moving')} moving, ${mean('links')} linked`,
      status: world.status,
      pingMs: world.latencyMs,
    };
  };
}

/** In a sample's own page: turns drawing off, holds a key, and logs its figures as JSON. */
export function watchVisit() {
  const [KEY_REPEAT_MS, AFTER_RUNTIME_MS, STEP_UNITS_MIN, STEP_UNITS_MAX] = [30, 1_000, 0.01, 2];
  for (const { prototype } of [CanvasRenderingContext2D, WebGL2RenderingContext])
    for (const name of Object.keys(prototype))
      if (/^((fill|stroke|clear)(Rect|Text)?|draw(Image|Arrays|Elements).*)$/.test(name)) prototype[name] = () => {};

  // Once the page has begun to join, another `join` resolves with the same world.
  const { send } = WebSocket.prototype;
  WebSocket.prototype.send = function (message) {
    WebSocket.prototype.send = send;
    this.send(message);
    void watch();
  };

  async function watch() {
    const key = { code: 'ArrowRight', key: 'ArrowRight', bubbles: true };
    const held = setInterval(() => document.body.dispatchEvent(new KeyboardEvent('keydown', key)), KEY_REPEAT_MS);
    const world = await (await import('/egregore.js')).join();
    const when = (isDone) =>
      new Promise((resolve) => world.onFrame(() => isDone() && resolve(performance.now() / 1000)));
    void when(() => true).then(() => performance.mark('first frame'));
    const predicts = when(() => world.hasRuntime);
    let before;
    const playableS = await when(() => {
      const x = world.discs ? world.discs.find(({ player }) => player === world.self)?.at.x : world.me.x;
      const step = x - before;
      before = x;
      // A longer step is a spawn.
      return step > STEP_UNITS_MIN && step < STEP_UNITS_MAX;
    });
    clearInterval(held);
    const predictsS = await predicts;
    setTimeout(() => console.log(JSON.stringify({ playableS, predictsS })), AFTER_RUNTIME_MS);
  }
}
