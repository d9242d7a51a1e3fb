export interface Currency {
  /** The ISO 4217 code. */
  currency: string;
  creditsPerUnit: number;
}

/** Formats credits as money. Less than one credit keeps up to six decimals. */
export function formatMoney(credits: number, { currency, creditsPerUnit }: Currency): string {
  const precision = Math.abs(credits) < 1 && { maximumFractionDigits: 6 };
  return (credits / creditsPerUnit || 0).toLocaleString('en', { style: 'currency', currency, ...precision });
}

/** A formatted number with its noun, as in `1 credit` and `1.5 credits`. */
export const counted = (shown: string | number, noun: string) => `${shown} ${noun}${`${shown}` === '1' ? '' : 's'}`;
