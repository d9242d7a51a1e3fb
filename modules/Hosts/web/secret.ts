/** Crockford's base 32, which has no characters that look alike. */
const DIGITS = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';
/** 100 bits, because a relay can test guesses at its leisure. */
const LENGTH = 20;

/** A link has its secret in the fragment, which browsers send to no server. client/hosts.ts knows this prefix too. */
export const FRAGMENT = '#join=';

/** The secret of a meeting, such as `K7QM2-XWD9H-TB4NR-C0A5E`. */
export function newSecret(): string {
  return grouped(Array.from(crypto.getRandomValues(new Uint8Array(LENGTH)), (byte) => DIGITS[byte % 32]).join(''));
}

/** Reads a secret as a player has typed it, or from a link with `#join=SECRET`. Null if there is none. */
export function parseSecret(text: string): string | null {
  const code = /[#&]join=([\w-]*)/.exec(text)?.[1] ?? text;
  const digits = code.toUpperCase().replace(/[\s-]/g, '').replace(/O/g, '0').replace(/[IL]/g, '1');
  return digits.length === LENGTH && [...digits].every((digit) => DIGITS.includes(digit)) ? grouped(digits) : null;
}

const grouped = (digits: string) => digits.match(/.{5}/g)!.join('-');
