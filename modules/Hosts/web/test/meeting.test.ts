// Meetings in Chromium, through Mosquitto and coturn. The page has no timers. Attackers run here, in Node.
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer as createListener, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import mqtt from 'mqtt';
import type { Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import type { Visit } from './meeting-page';
import { servePages } from './pages';
import { newSecret, parseSecret } from '../secret';
import { EVERYBODY, newIdentity, SignalCipher, type Identity, type Signal } from '../signals';

vi.setConfig({ testTimeout: 400_000, hookTimeout: 200_000 });
const WAIT = { timeout: 120_000, interval: 100 };
const folder = mkdtempSync(`${tmpdir()}/egregore-meeting-`);
const programs: ChildProcess[] = [];
const { browser, urlOf } = servePages();
let page: Page;
let relay: string;
let secret: string;
let errors: string[];

beforeAll(async () => {
  relay = (await startRelay(await freePort())).url;
});

beforeEach(async () => {
  [secret, errors] = [newSecret(), []];
  page = await browser().newPage();
  page.on('pageerror', (error) => errors.push(error.message));
  // Vite's own client would need timers.
  await page.route('**/@vite/client', (route) =>
    route.fulfill({ contentType: 'text/javascript', body: 'export const injectQuery = (url) => url;' }),
  );
  await page.goto(urlOf('meeting-page.html'), WAIT);
});

afterEach(async () => {
  await page.close();
  expect(errors).toEqual([]);
});

afterAll(() => {
  for (const program of programs) program.kill('SIGKILL');
  rmSync(folder, { recursive: true });
});

it('links devices that arrive together, and delivers what was sent before a close', async () => {
  await Promise.all(['Ada', 'Bob', 'Cay'].map((name) => visit(name)));
  await events('Cay').toEqual(expect.arrayContaining(['+Ada', '+Bob']));
  await events('Ada').toContain('+Bob');
  const sendDatagram = () => (window.friends.send('Ada', 'Bob', 9, true), window.friends.events['Bob']);
  await expect.poll(() => page.evaluate(sendDatagram), WAIT).toContain('Ada: datagram');

  await page.evaluate(() => {
    window.friends.send('Ada', 'Bob', 131_072);
    window.friends.meetings['Ada']!.close();
  });

  await events('Bob').toEqual(expect.arrayContaining(['Ada: 131072 bytes', '-Ada']));
});

it('closes a link rather than drop a message, opens it again, and follows a player to a new tab', async () => {
  await linkAdaAndBob();
  await page.evaluate(() => [131_073, 1].forEach((bytes) => window.friends.send('Bob', 'Ada', bytes)));
  await events('Ada').toEqual(['+Bob', '-Bob', '+Bob']);

  await visit('Bob');
  await events('Bob').toEqual(['+Ada']);
  await events('Ada').toEqual(['+Bob', '-Bob', '+Bob', '-Bob', '+Bob']);
});

it('keeps links while the relay is down, says so, and meets newcomers when it is back', async () => {
  const port = await freePort();
  const { url, program } = await startRelay(port);
  await linkAdaAndBob({ relays: [url] });
  program.kill('SIGKILL');
  await once(program, 'exit');
  await visit('Cay', { relays: [url] });
  await reason('Ada').toContain(`cannot reach 127.0.0.1:${port}`);

  await startRelay(port);
  await events('Ada').toEqual(['+Bob', '+Cay']);
});

it('uses all relays that work if the server does not', async () => {
  const second = await startRelay(await freePort());
  await linkAdaAndBob({ server: true, relays: [`ws://127.0.0.1:${await freePort()}`, relay, second.url] });
});

it('shows the relay nothing, and ignores what it replays, alters or invents', async () => {
  const spy = await listen();
  await linkAdaAndBob();
  const ids = await page.evaluate(() => Object.values(window.friends.ids));
  const seen = [...spy.seen];
  const text = seen.map(({ path, bytes }) => path + bytes.toString('latin1')).join();
  for (const word of [secret, 'fingerprint', 'candidate', ...ids]) expect(text).not.toContain(word);

  for (const { path, bytes } of seen) {
    const altered = Buffer.from(bytes.map((byte, at) => (at === 200 ? ~byte : byte)));
    for (const copy of [bytes, altered, bytes.subarray(0, 5)]) await spy.client.publishAsync(path, copy);
  }
  await spy.send(await newIdentity(), {}, await SignalCipher.derive(spy.cipher.topic));

  await expectNoEffect(spy);
});

it('does not let a friend speak for another, redirect its signals, or break the relay of others', async () => {
  const spy = await listen();
  await linkAdaAndBob();
  const eve = await newIdentity();
  const bobsKey = await page.evaluate(() => [...window.friends.identities['Bob']!.publicKey]);

  await spy.send({ ...eve, publicKey: Uint8Array.from(bobsKey) }, {});
  await spy.send(eve, { to: 'f'.repeat(48) });
  for (const mailbox of ['#', EVERYBODY, 7]) await spy.send(eve, { mailbox: mailbox as string });
  // Bob's own signature, from another meeting.
  const other = await SignalCipher.derive(newSecret());
  const signElsewhere = async (bytes: Uint8Array) => {
    const moved = [...Buffer.from(Buffer.from(bytes).toString().replace(spy.cipher.topic, other.topic))];
    const sign = async (all: number[]) => [...(await window.friends.identities['Bob']!.sign(Uint8Array.from(all)))];
    return Uint8Array.from(await page.evaluate(sign, moved));
  };
  await spy.send({ publicKey: Uint8Array.from(bobsKey), sign: signElsewhere }, {});

  await expectNoEffect(spy);
});

it('keeps its links, and bounds its connections, when a friend makes many keys', async () => {
  const spy = await listen();
  await linkAdaAndBob();

  for (let i = 0; i < 100; i++) await spy.send(await newIdentity(), {});
  await visit('Cay');

  await events('Ada').toEqual(['+Bob', '+Cay']);
  const states = await page.evaluate(() => window.friends.connections.map((one) => one.signalingState));
  expect(states.filter((state) => state !== 'closed').length).toBeLessThanOrEqual(3 * 32);
});

it('links 16 devices, and tells the next one that the room is full', async () => {
  for (let i = 0; i < 16; i++) {
    await visit(`${i}`);
    await events(`${i}`).toHaveLength(i);
  }
  await visit('Late');
  await reason('Late').toContain('is full');
});

it('tells a player why there is no link', async () => {
  await visit('Ada');
  await reason('Ada').toContain('Nobody answers');
  await visit('Old', { hash: 'b' });
  await reason('Old').toContain('different versions');
  await visit('Lost', { relays: [] });
  await reason('Lost').toContain('Egregore:Hosts:Relays');
  await visit('Shy', { hidesAddress: true });
  await reason('Shy').toContain('must stay hidden');
  await reason('Ada', 'Shy').toContain('no direct connection');
  await events('Ada').toEqual([]);
});

it('links through TURN', async () => {
  const port = await freePort();
  const flags = `-n --no-cli --no-tls --no-dtls -L 127.0.0.1 -E 127.0.0.1 -p ${port} -a -u ada:word -r test`;
  const files = `--allow-loopback-peers --log-file stdout --pidfile ${folder}/pid --userdb ${folder}/db`;
  await start('turnserver', `${flags} ${files}`.split(' '), port);
  const turn = { urls: `turn:127.0.0.1:${port}`, username: 'ada', credential: 'word' };

  await linkAdaAndBob({ hidesAddress: true, iceServers: [turn] });
  await visit('Cay', { hidesAddress: true, iceServers: [{ ...turn, credential: 'wrong' }] });
  await reason('Cay').toContain("nor the game's TURN server");
});

it('reads a secret that was typed or pasted', () => {
  expect(parseSecret(`https://games.example/a?b=c#join=${secret}`)).toBe(secret);
  expect(parseSecret(' oil23 45678 9abcd efghj\n')).toBe('01123-45678-9ABCD-EFGHJ');
  expect(parseSecret(secret.slice(1))).toBeNull();
});

const visit = (name: string, more: Partial<Visit> = {}) =>
  page.evaluate((all) => window.friends.visit(all), { name, secret, relays: [relay], ...more });

const events = (name: string) => expect.poll(() => page.evaluate((own) => window.friends.events[own], name), WAIT);

function reason(name: string, peer = '') {
  const explain = ([own, other]: string[]) => window.friends.meetings[own!]!.explain(window.friends.ids[other!]);
  return expect.poll(() => page.evaluate(explain, [name, peer]), WAIT);
}

async function linkAdaAndBob(more: Partial<Visit> = {}): Promise<void> {
  await visit('Ada', more);
  await visit('Bob', more);
  await events('Ada').toEqual(['+Bob']);
  await events('Bob').toEqual(['+Ada']);
}

/** Sees all of the meeting's traffic, and sends hellos to everybody. */
async function listen() {
  const [client, cipher] = [await mqtt.connectAsync(relay), await SignalCipher.derive(secret)];
  onTestFinished(() => client.endAsync(true));
  const seen: { path: string; bytes: Buffer }[] = [];
  client.on('message', (path, bytes) => seen.push({ path, bytes }));
  await client.subscribeAsync(`egregore/${cipher.topic}/#`);
  async function send(sender: Identity, fields: Partial<Signal>, sealer = cipher) {
    const hello = { to: '', mailbox: 'e'.repeat(16), sequence: 2 ** 52, build: 'a', link: '', text: '' };
    const bytes = await sealer.seal({ type: 'hello', ...hello, ...fields }, sender);
    await client.publishAsync(`egregore/${cipher.topic}/${EVERYBODY}`, Buffer.from(bytes));
  }
  return { client, cipher, seen, send };
}

/** Devices handle signals in order, so two refusals of a last hello show that both have handled the attack. */
async function expectNoEffect(spy: Awaited<ReturnType<typeof listen>>): Promise<void> {
  const repliesTo = (digit: string) => spy.seen.filter(({ path }) => path.endsWith(digit.repeat(16))).length;
  await spy.send(await newIdentity(), { mailbox: 'd'.repeat(16), build: 'b' });
  await expect.poll(() => repliesTo('d'), WAIT).toBeGreaterThanOrEqual(2);

  expect(repliesTo('e')).toBe(0);
  expect(await page.evaluate(() => window.friends.events)).toEqual({ Ada: ['+Bob'], Bob: ['+Ada'] });
  const states = await page.evaluate(() => window.friends.connections.map((one) => one.signalingState));
  expect(states.filter((state) => state !== 'closed')).toHaveLength(2);
}

async function startRelay(port: number) {
  // Mosquitto 2.0.11 does not start with a WebSocket listener alone.
  const listeners = [await freePort(), port].map((one) => `listener ${one} 127.0.0.1`);
  const settings = ['allow_anonymous true', ...listeners, 'protocol websockets', 'socket_domain ipv4', ''];
  writeFileSync(`${folder}/relay.conf`, settings.join('\n'));
  const program = await start('/usr/sbin/mosquitto', ['-c', `${folder}/relay.conf`], port);
  return { url: `ws://127.0.0.1:${port}`, program };
}

async function start(path: string, flags: string[], port: number): Promise<ChildProcess> {
  const program = spawn(path, flags, { stdio: 'ignore' });
  programs.push(program);
  await vi.waitFor(async () => {
    const socket = connect(port, '127.0.0.1');
    await once(socket, 'connect');
    socket.destroy();
  }, WAIT);
  return program;
}

async function freePort(): Promise<number> {
  const listener = createListener().listen(0, '127.0.0.1');
  await once(listener, 'listening');
  const { port } = listener.address() as AddressInfo;
  await once(listener.close(), 'close');
  return port;
}
