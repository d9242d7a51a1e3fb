import { expect, it } from 'vitest';
import { awayText, endMessage, endText, readRefusal } from '../src/interop/away';
import { fromBase64, toBase64, toBase64Url } from '../src/interop/bytes';
import { RefusalCode } from '../src/wire/egregore_generated';

it('explains why there is no session, and what to do about it', () => {
  const codes = Object.values(RefusalCode).filter((code) => typeof code === 'number');
  const texts = codes.map((code) => awayText(readRefusal(code, String(code))));
  expect(new Set(texts).size).toBe(codes.length);
  for (const text of texts.slice(1)) expect(text).not.toContain('unreachable');
  expect(endText(readRefusal(RefusalCode.Replaced, ''), 0)[0]).toContain('another tab');
  expect(endText(readRefusal(RefusalCode.VersionMismatch, ''), 2).join()).toMatch(/new version.*2 of your changes/);
  expect(endText(readRefusal(RefusalCode.Rejected, 'Banned until noon.'), 0)[1]).toBe('Banned until noon.');
});

it('passes on the reason of the game without a prefix', () => {
  const message = (code: RefusalCode, text: string) => {
    const refusal = readRefusal(code, text);
    const [title, explained] = endText(refusal, 0);
    return `${refusal.errorCode}: ${endMessage(refusal.errorCode, title, explained)}`;
  };
  expect(message(RefusalCode.Rejected, 'Bad rules.')).toBe('rejected: Bad rules.');
  expect(message(RefusalCode.Removed, 'Be nice.')).toBe('removed: Be nice.');
  expect(message(RefusalCode.RoomNotFound, 'No room.')).toBe('room-not-found: No room.');
  expect(message(RefusalCode.RoomClosed, '')).toBe('room-closed: The room is closed.');
});

it('reads both base64 alphabets', () => {
  const bytes = Uint8Array.from([251, 255, 190, 0]);
  expect(toBase64Url(bytes)).toBe('-_--AA');
  expect(fromBase64(toBase64Url(bytes))).toEqual(bytes);
  expect(fromBase64(toBase64(bytes))).toEqual(bytes);
  expect(() => fromBase64('***')).toThrow();
});
