/** The answers of `/api/payments`; see modules/Payments/Egregore.Payments.Server/Views. Numbers are credits. */
import type { Currency } from '@web/src/ui/money';

export interface Terms extends Currency {
  provider: 'PlayMoney' | 'Stripe' | 'Manual';
  hasManualPayouts: boolean;
  hasMarket: boolean;
  instructions: string;
  dailyGrant: number;
  depositMin: number;
  depositMax: number;
  payoutMin: number;
  payoutDelayHours: number;
  holdDays: number;
  refundHours: number;
  creatorPercent: number;
  remixPercent: number;
  listingPriceMax: number;
}

export type Balances = Record<
  'bought' | 'granted' | 'earned' | 'held' | 'heldGranted' | 'debt' | 'locked' | 'spendable',
  number
>;

interface Entry {
  id: string;
  atMs: number;
  credits: number;
}

export interface Order extends Entry {
  kind: 'Product' | 'Asset' | 'Prize' | 'Work';
  item: string;
  title: string;
  state: 'Held' | 'Released' | 'Refunded';
  releaseMs: number;
  stars: number;
  note: string;
  isDelivered: boolean;
  isWithheld: boolean;
  isReturnable: boolean;
}

export interface Deposit extends Entry {
  player: string;
  provider: Terms['provider'];
  credited: number;
  state: 'Open' | 'Expired' | 'Paid' | 'Refunded' | 'Disputed' | 'ChargedBack';
  url: string;
  charge: string;
}

export interface Payout extends Entry {
  player: string;
  provider: Terms['provider'];
  payee: string;
  state: 'Pending' | 'Paid' | 'Failed';
  reference: string;
}

export interface HistoryLine extends Omit<Entry, 'id'> {
  number: number;
  reason: string;
  phase: 'Immediate' | 'Pending' | 'Posted' | 'Voided';
  account: string;
  title: string | null;
}

export interface Wallet {
  player: string;
  terms: Terms;
  balances: Balances;
  isFrozen: boolean;
  isPaused: boolean;
  payee: string | null;
  claimable: number;
  payable: number;
  purchases: Order[];
  sales: Order[];
  deposits: Deposit[];
  payouts: Payout[];
  history: HistoryLine[];
  days: { atMs: number; earned: number; spent: number }[];
}

export interface AssetView {
  asset: Record<
    'id' | 'author' | 'authorName' | 'kind' | 'name' | 'original' | 'playUrl' | 'preview' | 'bytes',
    string
  >;
  listing: { price: number; state: string; sales: number; ratings: number; stars: number } | null;
  order: Order | null;
  wasRefunded: boolean;
}

export interface Storefront {
  player: string;
  terms: Terms;
  balances: Balances;
  products: { product: { id: string; title: string; description: string; price: number }; isOwned: boolean }[];
  assets: AssetView[];
  hasMore: boolean;
  playMinutes: number | null;
  ban: { endsMs: number; reason: string } | null;
}

export interface Overview {
  terms: Terms;
  balances: Record<'Provider' | 'Escrow' | 'Earned' | 'Revenue' | 'Fees' | 'Grants' | 'HelperBudget', number>;
  liabilities: number;
  economics: Record<'playerHours' | 'income' | 'creators' | 'helpers' | 'fees' | 'cloud', number>;
  disputes: Deposit[];
  fraudWarnings: Deposit[];
  prizes: (Entry & { winner: string; title: string })[];
  withheld: Overview['blocked'];
  blocked: { buyer: string; seller: string; order: Order }[];
  deposits: Deposit[];
  payouts: Payout[];
  unsafePayouts: string[];
  debtors: { player: string; credits: number }[];
  debts: number;
  frozen: string[];
  mismatches: { id: string; what: string }[];
  isPaused: boolean;
  reconciledMs: number;
  alerts: string[];
}
