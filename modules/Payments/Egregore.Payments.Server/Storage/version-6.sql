-- The entry is the number of the transfer that has released a share. "Secured" is what its seller still had of that
-- share when it was locked.
ALTER TABLE payment_lock ADD COLUMN entry bigint NOT NULL DEFAULT 0;
ALTER TABLE payment_lock ADD COLUMN secured bigint NOT NULL DEFAULT 0;

ALTER TABLE payment_claim ADD COLUMN entry bigint NOT NULL DEFAULT 0;
UPDATE payment_claim SET entry = (
  SELECT COALESCE(MAX(number), 0) FROM ledger_transfer WHERE credit = 'Earned:' || seller
    AND id LIKE SUBSTR(transfer, 1, LENGTH(transfer) - LENGTH('-refund/0')) || '/_:end');

-- The part of a claim that its seller has repaid, and that waits for the end of the seller's locks.
ALTER TABLE payment_claim ADD COLUMN repaid bigint NOT NULL DEFAULT 0;

-- The credits that open disputes have withdrawn.
ALTER TABLE payment_deposit ADD COLUMN disputed bigint NOT NULL DEFAULT 0;
UPDATE payment_deposit SET disputed = credits - credited WHERE state = 'Disputed';

-- Until a payout's first attempt, its due time is the end of its delay.
ALTER TABLE payment_payout ADD COLUMN is_attempted bigint NOT NULL DEFAULT 1;
