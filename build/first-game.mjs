// A maker's first commands. ./test --full runs them on Linux, and the workflows on Windows and macOS too.
import { spawn } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { newGame } from './packages.mjs';
import { dotnet, inClone, remove } from './system.mjs';

const SERVER_TIMEOUT_MS = 300_000;

/** Makes, tests, publishes and serves a game, in a path with a space. */
export async function tryFirstGame() {
  const folder = inClone('artifacts/new game');
  remove(folder);
  mkdirSync(folder, { recursive: true });
  process.chdir(folder);
  newGame('MyGame');
  dotnet(['test', 'MyGame/tests', '-c', 'Release', '-v', 'quiet'], { cwd: folder });
  dotnet(['publish', 'MyGame', '-o', 'server', '-v', 'quiet'], { cwd: folder });

  const command = ['server/egregore.dll', 'serve', '--quiet', '--url', 'http://127.0.0.1:0', '--data', 'data'];
  const server = spawn('dotnet', command, { stdio: ['ignore', 'pipe', 2], timeout: SERVER_TIMEOUT_MS });
  try {
    for await (const address of createInterface(server.stdout)) return await fetchPages(address);
    throw new Error('The published server has ended without printing its address.');
  } finally {
    server.kill();
  }
}

async function fetchPages(address) {
  for (const path of ['/health/ready', '/', '/egregore.js']) {
    const response = await fetch(new URL(path, address));
    const text = await response.text();
    if (!response.ok) throw new Error(`The published server answers ${path} with ${response.status}: ${text}`);
  }
}
