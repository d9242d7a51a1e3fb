-- A lock can cover a part of a share. The parts of several causes add up, to the whole at most.
ALTER TABLE payment_lock ADD COLUMN whole bigint NOT NULL DEFAULT 0;
UPDATE payment_lock SET whole = amount;

DROP VIEW payment_shortfall;
DROP VIEW payment_locked;

CREATE VIEW payment_locked AS
  SELECT player, SUM(CASE WHEN parts < whole THEN parts ELSE whole END) AS amount
  FROM (SELECT player, SUM(amount) AS parts, MAX(whole) AS whole FROM payment_lock GROUP BY subject, player) shares
  GROUP BY player;

-- The players who have spent or cashed out some of their locked earnings.
CREATE VIEW payment_shortfall AS
  SELECT player FROM payment_locked LEFT JOIN ledger_account ON name = 'Earned:' || player
  WHERE amount > COALESCE(balance - reserved, 0);

ALTER TABLE payment_order ADD COLUMN is_withheld bigint NOT NULL DEFAULT 0;
CREATE INDEX payment_order_withheld ON payment_order (at_ms) WHERE is_withheld = 1;

-- The transfers from a seller's debt to a buyer's claim, with the amounts that are not settled yet.
CREATE TABLE payment_claim (transfer text PRIMARY KEY, seller text NOT NULL, amount bigint NOT NULL);
CREATE INDEX payment_claim_seller ON payment_claim (seller);
INSERT INTO payment_claim
  SELECT t.id, SUBSTR(t.debit, LENGTH('Debt:') + 1), t.amount
  FROM ledger_account a JOIN ledger_transfer t ON t.credit = a.name
  WHERE a.name LIKE 'Claims:%' AND a.balance > 0;
