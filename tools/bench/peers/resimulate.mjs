// A page joins a rollback game, and repeatedly resimulates its newest ticks. After a warm-up of the same length as the
// measurement, this prints a JSON array of how long each rollback took, in milliseconds.
//
//   node resimulate.mjs URL TICKS DURATION_MS
import { launch } from './browser.mjs';

const [url, ticks, durationMs] = [process.argv[2], ...process.argv.slice(3).map(Number)];

async function measure({ ticks, durationMs }) {
  // The page's clock is coarse, so a sample is the mean of as many rollbacks as take this long.
  const [SAMPLE_MS, PAUSE_MS, FIRST_TICKS_MS] = [8, 100, 2000];
  const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
  const errors = [];
  console.error = (error) => errors.push(`${error}`);
  const world = await (await import('/egregore.js')).join();
  world.setPrediction('full');
  await world.loadRuntime();
  const { Frame } = (await getDotnetRuntime(0).getAssemblyExports('Egregore.Browser.dll')).Egregore.Browser;
  await pause(FIRST_TICKS_MS);
  // Scramble is measured while its bots race.
  await world.start?.();
  while (world.races && world.races.get(0).phase !== 'Running') await pause(PAUSE_MS);
  const times = [];
  for (const start = performance.now(); performance.now() - start < 2 * durationMs; await pause(PAUSE_MS)) {
    const begun = performance.now();
    let count = 0;
    for (; performance.now() - begun < SAMPLE_MS; count++) Frame.Resimulate(ticks);
    if (begun - start > durationMs) times.push((performance.now() - begun) / count);
  }
  if (errors.length > 0) throw new Error(errors[0]);
  return times;
}

const browser = await launch('--disable-gpu');
const page = await browser.newPage();
// Any address of the server gives the page its origin.
await page.goto(new URL('/health', url).href);
console.log(JSON.stringify(await page.evaluate(measure, { ticks, durationMs })));
await browser.close();
