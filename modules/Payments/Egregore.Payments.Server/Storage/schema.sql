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
  due_ms bigint NOT NULL, stars bigint NOT NULL, note text NOT NULL);
CREATE INDEX payment_order_buyer ON payment_order (buyer, item);
CREATE INDEX payment_order_seller ON payment_order (seller, at_ms);
CREATE INDEX payment_order_item ON payment_order (item, state);
CREATE INDEX payment_order_held ON payment_order (release_ms) WHERE state = 'Held';
CREATE INDEX payment_order_due ON payment_order (due_ms) WHERE due_ms > 0;

CREATE TABLE payment_listing (
  asset text PRIMARY KEY, short_id text NOT NULL, seller text NOT NULL, words text NOT NULL, price bigint NOT NULL,
  state text NOT NULL, version bigint NOT NULL, due_ms bigint NOT NULL, sales bigint NOT NULL, ratings bigint NOT NULL,
  stars bigint NOT NULL);
CREATE INDEX payment_listing_short ON payment_listing (short_id);
CREATE INDEX payment_listing_due ON payment_listing (due_ms) WHERE due_ms > 0;

CREATE TABLE payment_deposit (
  id text PRIMARY KEY, player text NOT NULL, provider text NOT NULL, credits bigint NOT NULL, at_ms bigint NOT NULL,
  state text NOT NULL, credited bigint NOT NULL, checkout text NOT NULL, url text NOT NULL, payment text NOT NULL,
  charge text NOT NULL, wants_refund bigint NOT NULL, version bigint NOT NULL, due_ms bigint NOT NULL);
CREATE INDEX payment_deposit_player ON payment_deposit (player);
CREATE INDEX payment_deposit_checkout ON payment_deposit (checkout);
CREATE INDEX payment_deposit_payment ON payment_deposit (payment);
CREATE INDEX payment_deposit_charge ON payment_deposit (charge);
CREATE INDEX payment_deposit_due ON payment_deposit (due_ms) WHERE due_ms > 0;

CREATE TABLE payment_notice (id text PRIMARY KEY, subject text NOT NULL, dispute text NOT NULL);
CREATE INDEX payment_notice_subject ON payment_notice (subject);

CREATE TABLE payment_payout (
  id text PRIMARY KEY, player text NOT NULL, provider text NOT NULL, payee text NOT NULL, credits bigint NOT NULL,
  at_ms bigint NOT NULL, state text NOT NULL, reference text NOT NULL, due_ms bigint NOT NULL);
CREATE INDEX payment_payout_player ON payment_payout (player);
CREATE INDEX payment_payout_reference ON payment_payout (reference);
CREATE INDEX payment_payout_due ON payment_payout (due_ms) WHERE due_ms > 0;

CREATE TABLE payment_payee (player text, provider text, payee text NOT NULL, PRIMARY KEY (player, provider));
CREATE TABLE payment_freeze (player text, cause text, PRIMARY KEY (player, cause));

CREATE TABLE payment_receipt (
  id text PRIMARY KEY, helper text NOT NULL, payer text NOT NULL, hour_ms bigint NOT NULL, work bigint NOT NULL,
  fuel bigint NOT NULL, signature text NOT NULL, settled bigint NOT NULL, paid bigint NOT NULL, backed bigint NOT NULL);
CREATE INDEX payment_receipt_helper ON payment_receipt (helper, hour_ms);
CREATE INDEX payment_receipt_open ON payment_receipt (helper) WHERE work > settled;
CREATE TABLE payment_helper (helper text PRIMARY KEY, player text NOT NULL);
CREATE INDEX payment_helper_player ON payment_helper (player);

CREATE TABLE payment_usage (hour_ms bigint PRIMARY KEY, player_ms bigint NOT NULL);
CREATE TABLE payment_mismatch (id text PRIMARY KEY, what text NOT NULL, at_ms bigint NOT NULL, is_open bigint NOT NULL);
