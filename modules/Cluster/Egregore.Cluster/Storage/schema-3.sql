-- The private key with which all nodes sign trust and receipts. The first node makes it.
ALTER TABLE egregore ADD COLUMN key bytea;
