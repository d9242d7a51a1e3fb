-- The operator repays what a seller could not refund, as with a revoked product. The amounts are in the ledger.
UPDATE payment_order SET is_withheld = 1
  WHERE id IN (SELECT SUBSTR(transfer, 1, LENGTH(transfer) - LENGTH('-refund/0')) FROM payment_claim);
DROP TABLE payment_claim;

-- Locks without an amount were only markers.
DELETE FROM payment_lock WHERE amount = 0;
ALTER TABLE payment_lock DROP COLUMN entry;
ALTER TABLE payment_lock DROP COLUMN secured;
