import { describe, expect, it } from 'vitest';
import { readDistance, SimulatedLink } from '../src/edge/distance';

describe('distance', () => {
  it('has bounds', () => {
    expect(readDistance('?latency=150&jitter=40&loss=2')).toEqual({ latency: 150, jitter: 40, loss: 2 });
    expect(readDistance('?latency=9999&jitter=9999&loss=100')).toEqual({ latency: 2000, jitter: 500, loss: 50 });
    expect(readDistance('?latency=-5&jitter=x')).toEqual({ latency: 0, jitter: 0, loss: 0 });
  });

  it('adds half of the latency in each direction, and keeps reliable messages in order', () => {
    const random = [1, 0];
    const link = new SimulatedLink({ latency: 100, jitter: 40, loss: 0 }, () => random.shift()!);
    const arrived: string[] = [];
    const send = (what: string, mayBeLost: boolean) => link.send('out', mayBeLost, () => arrived.push(what), 0);
    send('first', false); // due after 70 ms
    send('second', false); // due after 50 ms, and waits for the first
    link.release(69.9);
    expect(arrived).toEqual([]);
    link.release(70);
    expect(arrived).toEqual(['first', 'second']);
    // Each message draws two random numbers: one for loss, and one for jitter.
    random.push(0.5, 0.5, 0.5, 0);
    send('late state', true);
    send('early state', true);
    link.release(60);
    expect(arrived.slice(2)).toEqual(['early state', 'late state']);
  });

  it('drops only unreliable messages', () => {
    let tenth = 0;
    const link = new SimulatedLink({ latency: 0, jitter: 0, loss: 50 }, () => (tenth++ % 10) / 10);
    const arrived = { state: 0, row: 0 };
    for (let i = 0; i < 20; i++) {
      link.send('in', true, () => arrived.state++, 0);
      link.send('in', false, () => arrived.row++, 0);
    }
    link.release(0);
    expect(arrived.row).toBe(20);
    expect(arrived.state).toBeGreaterThan(0);
    expect(arrived.state).toBeLessThan(20);
  });
});
