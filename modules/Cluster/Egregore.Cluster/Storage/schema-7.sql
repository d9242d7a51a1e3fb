-- The secrets of challenges, tickets and sign-ins. Times are milliseconds since the Unix epoch.
CREATE TABLE login_key (starts bigint PRIMARY KEY, secret bytea NOT NULL);

-- Challenges and tickets that have been used, until they expire. Unlogged, so that a login waits for no disk.
CREATE UNLOGGED TABLE login_nonce (nonce bytea PRIMARY KEY, expires bigint NOT NULL);

-- What a sleeping room is worth: 0 if nobody has played in it, 1 if somebody has, 2 if it is marked to keep.
ALTER TABLE world ADD COLUMN retention smallint NOT NULL DEFAULT 1;
