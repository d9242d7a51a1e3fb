// @vitest-environment happy-dom
import { afterEach, describe, expect, it, vi } from 'vitest';
import { conditions, followConditions, readConditions, SimulatedLink } from '../src/network/conditions';

const [socket, channel] = [{}, {}];

afterEach(() => vi.restoreAllMocks());

describe('a simulated network', () => {
  it('reads its conditions within bounds, and explains a wrong value', () => {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
    expect(readConditions('?delay=150&loss=2')).toEqual({ delay: 150, jitter: 0, loss: 2 });
    expect(warn).not.toHaveBeenCalled();
    expect(readConditions('?delay=9999&jitter=9999&loss=100')).toEqual({ delay: 2000, jitter: 500, loss: 50 });
    expect(readConditions('?delay=-5&jitter=40ms')).toEqual({ delay: 0, jitter: 0, loss: 0 });
    expect(warn).toHaveBeenLastCalledWith("jitter is '40ms'; it must be 0 to 500. Using 0.");
  });

  it("follows the attributes of the page's frame", async () => {
    const frame = document.createElement('iframe');
    frame.dataset['delay'] = '80';
    followConditions('?delay=10&loss=3', frame);
    expect(conditions).toEqual({ delay: 80, jitter: 0, loss: 3 });
    frame.dataset['loss'] = '0';
    await vi.waitFor(() => expect(conditions.loss).toBe(0));
  });

  it('adds half of the delay in each direction, and keeps the order within a reliable stream', () => {
    // Each message draws two random numbers: one for loss, and one for jitter.
    const random = [1, 0, 0, 0.5, 0].flatMap((jitter) => [0.5, jitter]);
    const link = new SimulatedLink({ delay: 100, jitter: 40, loss: 0 }, () => random.shift()!);
    const arrived: string[] = [];
    const send = (what: string, stream: object | null) => link.send('out', stream, () => arrived.push(what), 0);
    send('first', socket); // due after 70 ms
    send('second', socket); // due after 50 ms, and waits for the first
    send('other stream', channel);
    send('late datagram', null);
    send('early datagram', null);
    link.release(49.9);
    expect(arrived).toEqual([]);
    link.release(69.9);
    expect(arrived.splice(0)).toEqual(['other stream', 'early datagram', 'late datagram']);
    link.release(70);
    expect(arrived).toEqual(['first', 'second']);
  });

  it('puts only the server overseas, and holds all messages during a spike', () => {
    const random: number[] = [];
    const link = new SimulatedLink(readConditions('?line=overseas'), () => random.shift() ?? 0.5);
    const arrivalsAfter = (sentMs: number) => {
      const delaysMs: number[] = [];
      let nowMs = sentMs;
      for (const isDirect of [true, false])
        link.send('out', null, () => delaysMs.push(nowMs - sentMs), nowMs, isDirect);
      while (delaysMs.length < 2) link.release(++nowMs);
      return delaysMs;
    };
    expect(arrivalsAfter(0)).toEqual([15, 69]);
    random.push(0, 1);
    link.congest(1000);
    expect(arrivalsAfter(1000)).toEqual([215, 269]);
  });

  it('drops a lost datagram, and retransmits a lost reliable message before the later ones', () => {
    const random = [0, 0.9, 0, 0.9].flatMap((loss) => [loss, 0]);
    const link = new SimulatedLink({ delay: 0, jitter: 0, loss: 50 }, () => random.shift()!);
    const arrived: number[] = [];
    [null, null, socket, socket].forEach((stream, i) => link.send('in', stream, () => arrived.push(i), 0));
    link.release(199);
    expect(arrived).toEqual([1]);
    link.release(200);
    expect(arrived).toEqual([1, 2, 3]);
  });
});
