import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { bannerText, formatMs } from '../src/hud';
import { Button, stickButtons } from '../src/input';
import { AutoQuality, LEVELS } from '../src/quality';
import { cutName, DEFAULTS, NAME_LENGTH_MAX, parseSettings } from '../src/settings';
import { paintTiles, TILE, TILE_NAMES } from '../src/tiles';
import { KINDS, APPEARANCES } from '../src/blocks';

const read = (path: string) => readFileSync(new URL(path, import.meta.url), 'utf8');

describe('AutoQuality', () => {
  const run = (quality: AutoQuality, frameMs: number, frames: number, fromMs = 0) => {
    for (let i = 0; i < frames; i++) quality.frame(frameMs, fromMs + i * frameMs);
  };

  it('drops when slow, rises after a fast period, and does not oscillate', () => {
    const quality = new AutoQuality(1);
    run(quality, 40, 90);
    expect(quality.level).toBe(0);
    run(quality, 16.7, 900, 4000);
    expect(quality.level).toBe(0);
    run(quality, 16.7, 450, 200_000);
    expect(quality.level).toBe(1);
  });

  it('stays within its bounds and ignores pauses', () => {
    const quality = new AutoQuality(2, 1);
    expect(quality.level).toBe(1);
    run(quality, 5000, 500);
    run(quality, 10, 2000);
    expect(quality.level).toBe(1);
    expect(LEVELS[0]!.shadowMap).toBe(0);
  });
});

describe('HUD texts', () => {
  it('says what works and what does not while the server is gone', () => {
    expect(bannerText('Server unreachable.', 1)).toBe('Server unreachable. You can still walk. 1 change is waiting.');
    expect(bannerText('Server unreachable.', 0)).toBe('Server unreachable. You can still walk.');
  });

  it('shows latencies without false precision', () => {
    expect([formatMs(null), formatMs(1.234), formatMs(41.6)]).toEqual(['–', '1.2 ms', '42 ms']);
  });
});

describe('small things', () => {
  it('turns the stick into buttons', () => {
    expect(stickButtons(3, 3)).toBe(0);
    expect(stickButtons(0, -40)).toBe(Button.Forward);
    expect(stickButtons(30, -30)).toBe(Button.Forward | Button.Right);
    expect(stickButtons(-90, 0)).toBe(Button.Left | Button.Run);
  });

  it('limits a name to the length that the server allows', () => {
    expect(read('../index.html')).toContain(`maxlength="${NAME_LENGTH_MAX}"`);
    expect(read('../../../../src/Egregore.World/Players/PlayerName.cs')).toContain(
      `int LengthMax = ${NAME_LENGTH_MAX};`,
    );
    expect(cutName('a'.repeat(NAME_LENGTH_MAX - 1) + '\u{1e900}')).toBe('a'.repeat(NAME_LENGTH_MAX - 1));
  });

  it('reads settings and repairs them', () => {
    expect(parseSettings(null)).toEqual(DEFAULTS);
    expect(parseSettings('{broken')).toEqual(DEFAULTS);
    expect(parseSettings('{"sensitivity":99,"quality":"Ultra","viewDistance":6.2,"invertY":true,"name":5}')).toEqual({
      ...DEFAULTS,
      viewDistance: 6,
      invertY: true,
    });
  });

  it('has the same block kinds as C#', () => {
    const [, values] = read('../../BlockKind.cs').match(/enum BlockKind : byte\s*\{([^}]*)\}/)!;
    const kinds = [...values!.matchAll(/(\w+) = (\d+)/g)].map(([, name, id]) => [name, Number(id)]);
    expect([['Air', 0], ...KINDS.map(({ name, id }) => [name, id])]).toEqual(kinds);
  });

  it('paints every tile that a block appearance refers to', () => {
    const bytes = paintTiles();
    expect(bytes.length).toBe(TILE_NAMES.length * TILE * TILE * 4);
    for (const appearance of Object.values(APPEARANCES))
      for (const tile of [appearance.top, appearance.side, appearance.bottom]) expect(TILE_NAMES).toContain(tile);
  });
});
