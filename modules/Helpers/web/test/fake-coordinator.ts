import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { Page, WebSocketRoute } from 'playwright-core';
import { receiptBytes } from '../receipts';
import {
  HelperWelcome,
  Kind,
  Ping,
  Pong,
  Refusal,
  WorkAssign,
  WorkFailure,
  WorkPark,
  WorkReceipt,
  WorkResult,
  WorkStanding,
  readMessage,
  writeEnvelope,
} from '../wire';

const PROBE = readFileSync(new URL('./golden/probe.wasm', import.meta.url));
const HASH = createHash('sha256').update(PROBE).digest();
const PEER = '0123456789abcdeffedcba9876543210';

/** Simulates the server for `/lend`, by intercepting the page's requests and socket. */
export class FakeCoordinator {
  readonly results: WorkResult[] = [];
  readonly failures: WorkFailure[] = [];
  /** The number of slots that the page has offered, and that have no task yet. */
  parked = 0;
  paused = false;
  hellos = 0;
  away = false;
  kernelRequests = 0;
  /** Refuses hellos with this text, if it is set. */
  refusal = '';
  private socket: WebSocketRoute | null = null;
  private sequence = 0;
  private keys: CryptoKeyPair | null = null;

  async attach(page: Page): Promise<void> {
    this.keys = await crypto.subtle.generateKey({ name: 'ECDSA', namedCurve: 'P-256' }, false, ['sign', 'verify']);
    await page.route('**/api/session/challenge', (route) =>
      this.away
        ? route.abort()
        : route.fulfill({ json: { challenge: Buffer.from('egregore ticket 1\nnonce').toString('base64url') } }),
    );
    await page.route('**/api/session/ticket', (route) => route.fulfill({ json: { ticket: 'ticket' } }));
    await page.route('**/api/world', (route) =>
      route.fulfill({ json: { name: 'main', game: 'voxel-arena/1', directLinks: true, seed: '1', tickRateHz: 20 } }),
    );
    await page.route('**/kernels/*.wasm', (route) => {
      this.kernelRequests++;
      return route.fulfill({ body: PROBE, contentType: 'application/wasm' });
    });
    await page.routeWebSocket('**/work', (socket) => {
      this.socket = socket;
      this.parked = 0;
      socket.onMessage((data) => void this.heard(data as Buffer));
    });
  }

  send(kind: Kind, payload: Uint8Array): void {
    this.socket?.send(Buffer.from(writeEnvelope(kind, ++this.sequence, payload)));
  }

  assign(lease: bigint, input: Uint8Array<ArrayBuffer>, more: Partial<WorkAssign> = {}): void {
    this.parked--;
    this.send(
      Kind.WorkAssign,
      WorkAssign.write({
        lease,
        kernel: new Uint8Array(HASH),
        input,
        runMs: 5000,
        fuel: 1_000_000_000n,
        outputMax: 65_536,
        ...more,
      }),
    );
  }

  async receipt(
    lease: bigint,
    verdict: number,
    fuel: bigint,
    credits: bigint,
    text = '',
    forged = false,
  ): Promise<void> {
    const receipt = {
      lease,
      kernel: new Uint8Array(HASH),
      verdict,
      fuel,
      credits,
      time: BigInt(Date.now()),
      text,
      signature: new Uint8Array(),
    };
    const signed =
      credits === 0n
        ? new Uint8Array()
        : new Uint8Array(
            await crypto.subtle.sign(
              { name: 'ECDSA', hash: 'SHA-256' },
              this.keys!.privateKey,
              receiptBytes({ ...receipt, credits: forged ? credits + 1n : credits }, PEER),
            ),
          );
    this.send(Kind.WorkReceipt, WorkReceipt.write({ ...receipt, signature: signed }));
  }

  standing(value: Partial<WorkStanding>): void {
    this.send(Kind.WorkStanding, WorkStanding.write(value));
  }

  get kernel(): Uint8Array<ArrayBuffer> {
    return new Uint8Array(HASH);
  }

  cut(): void {
    void this.socket?.close({ code: 1012, reason: 'restarting' });
  }

  private async heard(data: Buffer): Promise<void> {
    for (const { kind, payload } of readMessage(new Uint8Array(data))) {
      if (kind === Kind.HelperHello) {
        this.hellos++;
        if (this.refusal) this.send(Kind.Refusal, Refusal.write({ code: 4, text: this.refusal }));
        else
          this.send(
            Kind.HelperWelcome,
            HelperWelcome.write({
              peer: PEER,
              creditsMax: 64,
              publicKey: new Uint8Array(await crypto.subtle.exportKey('raw', this.keys!.publicKey)),
            }),
          );
      } else if (kind === Kind.Ping) this.send(Kind.Pong, Pong.write(Ping.read(payload)));
      else if (kind === Kind.WorkPark) {
        const park = WorkPark.read(payload);
        this.paused = park.paused;
        this.parked = park.paused ? 0 : this.parked + park.slots;
      } else if (kind === Kind.WorkFailure) {
        const failure = WorkFailure.read(payload);
        this.parked += failure.park;
        this.failures.push(failure);
      } else if (kind === Kind.WorkResult) {
        const result = WorkResult.read(payload);
        this.parked += result.park;
        this.results.push(result);
      }
    }
  }
}
