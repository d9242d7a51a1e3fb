-- For SQLite and PostgreSQL. Columns are in the order of their records' parameters. An amount is in millionths of a
-- credit, and credits are whole. A row with a due_ms above 0 waits for the upkeep.

CREATE TABLE ledger_account (
  name text PRIMARY KEY, balance bigint NOT NULL, reserved bigint NOT NULL, held bigint NOT NULL);

CREATE TABLE ledger_transfer (
  id text NOT NULL UNIQUE, debit text NOT NULL, credit text NOT NULL, amount bigint NOT NULL CHECK (amount > 0),
  reason text NOT NULL, phase text NOT NULL, at_ms bigint NOT NULL, number ROW_NUMBER PRIMARY KEY);
CREATE INDEX ledger_debit ON ledger_transfer (debit, number);
CREATE INDEX ledger_credit ON ledger_transfer (credit, number);

CREATE TABLE payment_order (
  id text PRIMARY KEY, kind text NOT NULL, buyer text NOT NULL, seller text NOT NULL, item text NOT NULL,
  title text NOT NULL, amount bigint NOT NULL, state text NOT NULL, at_ms bigint NOT NULL, release_ms bigint NOT NULL,
  due_ms bigint NOT NULL, stars bigint NOT NULL, note text NOT NULL, is_withheld bigint NOT NULL DEFAULT 0);
CREATE INDEX payment_order_buyer ON payment_order (buyer, item);
CREATE INDEX payment_order_seller ON payment_order (seller, at_ms);
CREATE INDEX payment_order_item ON payment_order (item, state);
CREATE INDEX payment_order_held ON payment_order (release_ms) WHERE state = 'Held';
CREATE INDEX payment_order_due ON payment_order (due_ms) WHERE due_ms > 0;
CREATE INDEX payment_order_withheld ON payment_order (at_ms) WHERE is_withheld = 1;
-- A takedown refunds the latest buyers first.
CREATE INDEX payment_order_standing ON payment_order (item, at_ms) WHERE state <> 'Refunded';

-- An asset's orders that are not refunded, summed for each price at which it was sold.
CREATE TABLE payment_tally (
  asset text, amount bigint, sales bigint NOT NULL, ratings bigint NOT NULL, stars bigint NOT NULL,
  PRIMARY KEY (asset, amount));

-- A remix's terms are fixed when it is first listed: how many of its ancestors count, and which its author must own.
CREATE TABLE payment_prerequisite (remix text, original text, PRIMARY KEY (remix, original));
CREATE TABLE payment_listing (
  asset text PRIMARY KEY, short_id text NOT NULL, seller text NOT NULL, words text NOT NULL, price bigint NOT NULL,
  state text NOT NULL, version bigint NOT NULL, due_ms bigint NOT NULL, sales bigint NOT NULL, ratings bigint NOT NULL,
  stars bigint NOT NULL, ancestors bigint NOT NULL DEFAULT 63);
CREATE INDEX payment_listing_short ON payment_listing (short_id);
CREATE INDEX payment_listing_due ON payment_listing (due_ms) WHERE due_ms > 0;

-- The signed uploads of listed assets and their originals, in base64, for a game that is restored to an earlier time.
CREATE TABLE payment_asset (short_id text PRIMARY KEY, author text NOT NULL, upload text NOT NULL);

-- Every reference that has ever credited a manual deposit, as its letters and digits in lower case.
CREATE TABLE payment_reference (reference text PRIMARY KEY, deposit text NOT NULL);

-- "Disputed" is the credits that open disputes have withdrawn.
CREATE TABLE payment_deposit (
  id text PRIMARY KEY, player text NOT NULL, provider text NOT NULL, credits bigint NOT NULL, at_ms bigint NOT NULL,
  state text NOT NULL, credited bigint NOT NULL, checkout text NOT NULL, url text NOT NULL, payment text NOT NULL,
  charge text NOT NULL, wants_refund bigint NOT NULL, version bigint NOT NULL, due_ms bigint NOT NULL,
  disputed bigint NOT NULL DEFAULT 0);
CREATE INDEX payment_deposit_player ON payment_deposit (player);
CREATE INDEX payment_deposit_checkout ON payment_deposit (checkout);
CREATE INDEX payment_deposit_payment ON payment_deposit (payment);
CREATE INDEX payment_deposit_charge ON payment_deposit (charge);
CREATE INDEX payment_deposit_due ON payment_deposit (due_ms) WHERE due_ms > 0;

CREATE TABLE payment_notice (id text PRIMARY KEY, subject text NOT NULL, dispute text NOT NULL);
CREATE INDEX payment_notice_subject ON payment_notice (subject);

-- Until a payout's first attempt, its due time is the end of its delay.
CREATE TABLE payment_payout (
  id text PRIMARY KEY, player text NOT NULL, provider text NOT NULL, payee text NOT NULL, credits bigint NOT NULL,
  at_ms bigint NOT NULL, state text NOT NULL, reference text NOT NULL, due_ms bigint NOT NULL,
  is_attempted bigint NOT NULL DEFAULT 1);
CREATE INDEX payment_payout_player ON payment_payout (player);
CREATE INDEX payment_payout_reference ON payment_payout (reference);
CREATE INDEX payment_payout_due ON payment_payout (due_ms) WHERE due_ms > 0;

CREATE TABLE payment_payee (player text, provider text, payee text NOT NULL, PRIMARY KEY (player, provider));
CREATE TABLE payment_freeze (player text, cause text, PRIMARY KEY (player, cause));

-- Earnings that a player cannot use for now. The subject is an order, or the transfer of a repayment. A lock can cover
-- a part of a share. The parts of several causes add up, to the whole at most.
CREATE TABLE payment_lock (
  subject text, player text, cause text, amount bigint NOT NULL, at_ms bigint NOT NULL, whole bigint NOT NULL DEFAULT 0,
  PRIMARY KEY (subject, player, cause));
CREATE INDEX payment_lock_player ON payment_lock (player);

CREATE VIEW payment_locked AS
  SELECT player, SUM(CASE WHEN parts < whole THEN parts ELSE whole END) AS amount
  FROM (SELECT player, SUM(amount) AS parts, MAX(whole) AS whole FROM payment_lock GROUP BY subject, player) shares
  GROUP BY player;

-- The players who have spent or cashed out some of their locked earnings.
CREATE VIEW payment_shortfall AS
  SELECT player FROM payment_locked LEFT JOIN ledger_account ON name = 'Earned:' || player
  WHERE amount > COALESCE(balance - reserved, 0);

-- "Reserved" is the part of its payer's helper budget that a receipt's unsettled work has claimed.
CREATE TABLE payment_receipt (
  id text PRIMARY KEY, helper text NOT NULL, payer text NOT NULL, hour_ms bigint NOT NULL, work bigint NOT NULL,
  fuel bigint NOT NULL, signature text NOT NULL, settled bigint NOT NULL, paid bigint NOT NULL, backed bigint NOT NULL,
  reserved bigint NOT NULL DEFAULT 0);
CREATE INDEX payment_receipt_payer ON payment_receipt (payer) WHERE reserved > 0;
CREATE INDEX payment_receipt_helper ON payment_receipt (helper, hour_ms);
CREATE INDEX payment_receipt_open ON payment_receipt (helper) WHERE work > settled;
CREATE TABLE payment_helper (helper text PRIMARY KEY, player text NOT NULL);
CREATE INDEX payment_helper_player ON payment_helper (player);

CREATE TABLE payment_usage (hour_ms bigint PRIMARY KEY, player_ms bigint NOT NULL);
CREATE TABLE payment_mismatch (id text PRIMARY KEY, what text NOT NULL, at_ms bigint NOT NULL, is_open bigint NOT NULL);
