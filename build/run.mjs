// ./run: the tour and the arena, as two servers that start and stop together.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { ARENA_DLL, TOOLS_DLL, TOUR_DLL } from './steps.mjs';

/** The arguments are those of `egregore serve`, and apply to the arena alone. */
export async function serveTourAndArena(...args) {
  const servers = [];
  let isStopping = false;
  const stop = () => {
    isStopping = true;
    for (const server of servers) server.kill();
  };
  process.on('SIGTERM', stop);
  // Ctrl+C reaches the servers too, which then need time to store their worlds.
  process.on('SIGINT', () => (isStopping = true));

  if (!args.includes('--help')) {
    const tour = spawn('dotnet', [TOUR_DLL], { stdio: ['ignore', 'pipe', 'inherit'] });
    servers.push(tour);
    const lines = createInterface(tour.stdout);
    const [link = 'It has failed to start.'] = await Promise.race([once(lines, 'line'), once(lines, 'close')]);
    lines.on('line', (line) => console.log(`tour: ${line}`));
    if (isStopping) return;
    console.log(`\nThe tour, for you only. Start here:\n${link}\n\nThe arena, a game to play:`);
  }

  const env = { EGREGORE_GAME: ARENA_DLL, ...process.env };
  const arena = spawn('dotnet', [TOOLS_DLL, 'serve', ...args], { stdio: 'inherit', env });
  servers.push(arena);
  const [status] = await once(arena, 'exit');
  process.exitCode = status ?? 1;
  if (!isStopping) stop();
}
