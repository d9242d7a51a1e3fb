// The steps that make.mjs runs, by name.
import { drawCharts } from './charts.mjs';
import { tryFirstGame } from './first-game.mjs';
import { lint } from './lint.mjs';
import { newGame, pack } from './packages.mjs';
import { release, upload } from './release.mjs';
import { serveTourAndArena } from './run.mjs';
import { buildSite } from './site.mjs';
import { buildArena, buildArenaTab, buildFor, buildTab, buildTour, buildWeb, installNpm, runTools } from './steps.mjs';
import { fail } from './system.mjs';
import { report, runXunit } from './tests.mjs';

const STEPS = {
  // make.mjs has checked it.
  toolchain: () => {},
  npm: installNpm,
  lint,
  web: buildWeb,
  tab: buildTab,
  tools: buildFor,
  arena: buildArena,
  all: () => [buildWeb, buildTab, buildArena, buildArenaTab].forEach((step) => step()),
  run: (...args) => {
    STEPS.all();
    buildTour();
    return serveTourAndArena(...args);
  },
  pack,
  release,
  upload,
  site: buildSite,
  charts: drawCharts,
  xunit: runXunit,
  report,
  'first-game': tryFirstGame,
  egregore: (...args) => (args[0] === 'new' ? newGame(...args.slice(1)) : runTools(...args)),
};

const [step, ...args] = process.argv.slice(2);
if (!Object.hasOwn(STEPS, step)) fail(`specify one of these steps: ${Object.keys(STEPS).join(', ')}`);
await STEPS[step](...args);
