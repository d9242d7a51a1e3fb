-- For SQLite and PostgreSQL alike. Ids are 32 hexadecimal digits, and times are milliseconds since the Unix epoch.
-- BYTEWISE stands for a collation that compares bytes, so that a prefix is a range of an index.

-- The name's key is the name in lower case. A player has returned if it has played on more than one day.
-- Rooms are the last visits, the newest first, as ROOM:TIME and separated by spaces.
CREATE TABLE console_player (
  player text BYTEWISE PRIMARY KEY, name text NOT NULL, name_key text BYTEWISE NOT NULL, first_ms bigint NOT NULL,
  seen_ms bigint NOT NULL, has_returned bigint NOT NULL, rooms text NOT NULL);
CREATE INDEX console_player_name ON console_player (name_key, seen_ms DESC);
CREATE INDEX console_player_seen ON console_player (has_returned, seen_ms);

CREATE TABLE console_player_count (players bigint NOT NULL);
INSERT INTO console_player_count VALUES (0);

CREATE TABLE console_day (day_ms bigint PRIMARY KEY, players bigint NOT NULL, newcomers bigint NOT NULL);

-- A row gets a higher number whenever it changes, so that each node reads only what is new.
CREATE TABLE console_sanction (
  number bigint PRIMARY KEY, player text NOT NULL, kind text NOT NULL, starts_ms bigint NOT NULL,
  ends_ms bigint NOT NULL, reason text NOT NULL, author text NOT NULL);
CREATE INDEX console_sanction_player ON console_sanction (player);

-- Each node adds its samples to one row of each step. Players, rooms and links are sums over the samples.
CREATE TABLE console_history (
  step_ms bigint NOT NULL, time_ms bigint NOT NULL, players bigint NOT NULL, rooms bigint NOT NULL,
  links bigint NOT NULL, direct_links bigint NOT NULL, errors bigint NOT NULL, ticks bigint NOT NULL,
  tick_us bigint NOT NULL, tick_us_max bigint NOT NULL, bytes_in bigint NOT NULL, bytes_out bigint NOT NULL,
  cpu_ms bigint NOT NULL, PRIMARY KEY (step_ms, time_ms));

-- Who is empty for a request without a valid key.
CREATE TABLE console_audit (
  time_us bigint NOT NULL, who text NOT NULL, address text NOT NULL, what text NOT NULL, detail text NOT NULL,
  status bigint NOT NULL, is_read bigint NOT NULL);
CREATE INDEX console_audit_time ON console_audit (is_read, time_us);
CREATE INDEX console_audit_who ON console_audit (who, is_read, time_us);
