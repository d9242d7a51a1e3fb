import { describe, expect, it } from 'vitest';
import type { PhotoProgress } from '/modules/photos.js';
import { develop, photoText } from '../src/photo';

describe('a photo on a screen', () => {
  it('preserves shadows and midtones, and rolls highlights off towards white', () => {
    const shown = (red: number, exponent: number) => {
      const into = new Uint8ClampedArray(4);
      develop(Uint8Array.from([red, 0, 0, exponent]), 0, into, 0);
      return into[0]!;
    };
    expect(shown(0, 0)).toBe(0);
    // A fifth of full brightness maps to about half of the sRGB range.
    expect(shown(55, 128)).toBeGreaterThan(120);
    expect(shown(55, 128)).toBeLessThan(133);
    const brighter = [128, 129, 130, 131].map((exponent) => shown(200, exponent));
    expect(brighter).toEqual([...brighter].sort((a, b) => a - b));
    expect(shown(255, 128)).toBeLessThan(255);
    expect(shown(255, 140)).toBe(255);
  });

  it('reports its progress, its helpers, and why it ended', () => {
    const state: PhotoProgress = { end: 'None', tiles: 96, helpers: 3, text: '' };
    expect(photoText(state, 37, 0)).toBe('37 of 96 tiles, 3 helpers');
    expect(photoText({ ...state, helpers: 0 }, 0, 0)).toContain('No helper is here');
    expect(photoText({ ...state, end: 'Whole', helpers: 1 }, 96, 12.4)).toBe('96 tiles, traced by 1 helper in 12 s.');
    expect(photoText({ ...state, end: 'Refused', text: 'one picture at a time' }, 0, 0)).toBe(
      'No photo: one picture at a time.',
    );
    expect(photoText({ ...state, end: 'Unfinished', text: 'there is no helper' }, 0, 0)).toContain(
      'there is no helper',
    );
  });
});
