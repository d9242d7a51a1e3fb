-- The secrets of challenges, tickets and sign-ins. Times are milliseconds since the Unix epoch.
CREATE TABLE login_key (starts bigint PRIMARY KEY, secret bytea NOT NULL);

-- Challenges and tickets that have been used, until they expire. Unlogged, so that a login waits for no disk.
CREATE UNLOGGED TABLE login_nonce (nonce bytea PRIMARY KEY, expires bigint NOT NULL);
