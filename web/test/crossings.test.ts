import { readFileSync } from 'node:fs';
import { expect, it, vi } from 'vitest';
import { RuntimeCore } from '../src/runtime/core';

const { game } = JSON.parse(readFileSync(new URL('golden/conversations.json', import.meta.url), 'utf8'));

it('calls .NET once for a frame, once for a burst of messages, and never for an unchanged input', async () => {
  const calls: unknown[] = [];
  const exported = (name: unknown) => () => {
    // The CPU budget is charged by a timer of its own.
    if (name !== 'charge') calls.push(name);
    return new Uint8Array();
  };
  const tab = new Proxy({}, { get: (_, name) => exported(name) });
  const core = new RuntimeCore({ tab } as never, { game } as never, { now: () => 1000 } as never);
  calls.length = 0;

  core.step(1000, Uint8Array.of(1));
  core.sample(Uint8Array.of(1));
  for (let i = 0; i < 100; i++) core.receive(undefined, Uint8Array.of(i));

  await vi.waitFor(() => expect(calls).toEqual(['step', 'receive']), 10_000);
});
