-- An asset's orders that are not refunded, summed for each price at which it was sold.
CREATE TABLE payment_tally (
  asset text, amount bigint, sales bigint NOT NULL, ratings bigint NOT NULL, stars bigint NOT NULL,
  PRIMARY KEY (asset, amount));
INSERT INTO payment_tally SELECT item, amount, COUNT(*), COUNT(NULLIF(stars, 0)), SUM(stars) FROM payment_order
  WHERE kind = 'Asset' AND state <> 'Refunded' GROUP BY item, amount;

-- A takedown refunds the latest buyers first.
CREATE INDEX payment_order_standing ON payment_order (item, at_ms) WHERE state <> 'Refunded';

-- A remix's terms are fixed when it is first listed: how many of its ancestors count, and which its author must own.
ALTER TABLE payment_listing ADD COLUMN ancestors bigint NOT NULL DEFAULT 63;
CREATE TABLE payment_prerequisite (remix text, original text, PRIMARY KEY (remix, original));
INSERT INTO payment_prerequisite SELECT DISTINCT l.asset, o.item
  FROM payment_listing l JOIN payment_order o ON o.buyer = l.seller WHERE o.kind = 'Asset' AND o.amount > 0;
