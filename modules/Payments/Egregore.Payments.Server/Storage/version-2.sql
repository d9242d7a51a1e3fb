-- Earnings that a player cannot use for now. The subject is an order, or the transfer of a repayment.
CREATE TABLE payment_lock (
  subject text, player text, cause text, amount bigint NOT NULL, at_ms bigint NOT NULL,
  PRIMARY KEY (subject, player, cause));
CREATE INDEX payment_lock_player ON payment_lock (player);

CREATE VIEW payment_locked AS
  SELECT player, SUM(amount) AS amount FROM (SELECT DISTINCT subject, player, amount FROM payment_lock) once
  GROUP BY player;

-- The players who have spent or cashed out some of their locked earnings.
CREATE VIEW payment_shortfall AS
  SELECT player FROM payment_locked LEFT JOIN ledger_account ON name = 'Earned:' || player
  WHERE amount > COALESCE(balance - reserved, 0);

-- Version 1 derived the locks from the open disputes.
INSERT INTO payment_lock
  SELECT o.id, SUBSTR(t.credit, LENGTH('Earned:') + 1), d.id, t.amount, 0
  FROM payment_deposit d JOIN payment_order o ON o.buyer = d.player JOIN ledger_transfer t ON t.id LIKE o.id || '/_'
  WHERE d.state = 'Disputed' AND o.kind = 'Asset' AND o.state = 'Released' AND t.credit LIKE 'Earned:%';

-- The part of its payer's helper budget that a receipt's unsettled work has claimed.
ALTER TABLE payment_receipt ADD COLUMN reserved bigint NOT NULL DEFAULT 0;
CREATE INDEX payment_receipt_payer ON payment_receipt (payer) WHERE reserved > 0;
