export interface Currency {
  /** The ISO 4217 code. */
  currency: string;
  creditsPerUnit: number;
}

/** Formats credits as money. Less than one credit keeps two significant digits. */
export function formatMoney(credits: number, { currency, creditsPerUnit }: Currency): string {
  const precision = credits !== 0 && Math.abs(credits) < 1 && { maximumSignificantDigits: 2 };
  return (credits / creditsPerUnit || 0).toLocaleString('en', { style: 'currency', currency, ...precision });
}
