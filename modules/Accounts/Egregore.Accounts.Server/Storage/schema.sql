-- For SQLite and PostgreSQL alike. Ids are 32 hexadecimal digits, and times are milliseconds since the Unix epoch.

-- Guests have no rows. A deleted account keeps its row, so that the key whose hash is its id stays signed out.
CREATE TABLE account (
  player text PRIMARY KEY, created bigint NOT NULL, deleted bigint NOT NULL, erased bigint NOT NULL);
CREATE INDEX account_deleted ON account (erased, deleted) WHERE deleted > 0;

CREATE TABLE account_device (
  device text PRIMARY KEY, player text NOT NULL, label text NOT NULL, added bigint NOT NULL, seen bigint NOT NULL,
  revoked bigint NOT NULL);
CREATE INDEX account_device_player ON account_device (player);

-- Ways to sign in. The id is a hash of the provider's name and the subject; a passkey's subject is its credential id.
-- Roles are the provider's, separated by spaces.
CREATE TABLE account_login (
  id text PRIMARY KEY, player text NOT NULL, provider text NOT NULL, subject text NOT NULL, label text NOT NULL,
  roles text NOT NULL, passkey text NOT NULL, added bigint NOT NULL);
CREATE INDEX account_login_player ON account_login (player);

-- Logins that were removed or deleted. They lead to no other player for a time, so sanctions cannot be shed.
CREATE TABLE account_former_login (id text PRIMARY KEY, player text NOT NULL, ends bigint NOT NULL);

CREATE TABLE account_role (player text NOT NULL, role text NOT NULL, PRIMARY KEY (player, role));

CREATE TABLE account_ban (player text PRIMARY KEY, ends bigint NOT NULL, reason text NOT NULL);

-- Hashes of tokens and challenges that have been used, and the device that may present them again, if any.
CREATE TABLE account_proof (id text PRIMARY KEY, device text NOT NULL, ends bigint NOT NULL);
CREATE INDEX account_proof_device ON account_proof (device);

-- Tells the other nodes of a cluster whose sessions to look up again. Numbers have no gaps.
CREATE TABLE account_change (number bigint PRIMARY KEY, player text NOT NULL, written bigint NOT NULL);
