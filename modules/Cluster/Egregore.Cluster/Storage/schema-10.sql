-- The rest of a room's record; see StoredRoom. Its alarm is also set for when it expires.
ALTER TABLE world
  ADD creator text,
  ADD has_calls boolean NOT NULL DEFAULT false,
  ADD idle_since bigint NOT NULL DEFAULT 0,
  ADD is_unplayed boolean NOT NULL DEFAULT false,
  ADD problem text,
  ADD problem_since bigint NOT NULL DEFAULT 0;
CREATE INDEX world_problem ON world (name) WHERE problem IS NOT NULL;

-- Only the nodes of version 9 read visited and retention. While they still run, this keeps them from deleting rooms.
ALTER TABLE world ALTER visited SET DEFAULT 'infinity';
UPDATE world SET visited = 'infinity', has_calls = coalesce(alarm > 0, false);

-- Failovers; see FailoverWatch. A server is named by the time of its start. This is the one that the nodes agree on.
CREATE TABLE redo_server (started timestamptz NOT NULL, outcome text);
INSERT INTO redo_server VALUES (pg_postmaster_start_time());
-- Each node's process, with the last server to which it has supplied its missing changes, and whether there were any.
CREATE TABLE redo_node (
  url text PRIMARY KEY, writer uuid NOT NULL, seen timestamptz NOT NULL DEFAULT now(), supplied timestamptz,
  has_gap boolean NOT NULL DEFAULT false, is_lost boolean NOT NULL DEFAULT false);
-- Each transaction that a node still holds has a receipt.
CREATE TABLE redo_receipt (
  writer uuid NOT NULL, number bigint NOT NULL, at timestamptz NOT NULL DEFAULT clock_timestamp(),
  PRIMARY KEY (writer, number));
-- The missing transactions, between their upload and their replay.
CREATE TABLE redo_change (
  writer uuid NOT NULL, number bigint NOT NULL, at timestamptz NOT NULL, kind smallint NOT NULL, json bytea NOT NULL);
-- How many transactions each module has written, and whether it has yet to learn of a loss.
CREATE TABLE redo_module (
  write_lock bigint PRIMARY KEY, writes bigint NOT NULL, is_behind boolean NOT NULL DEFAULT false);
ALTER TABLE world ADD is_behind boolean NOT NULL DEFAULT false;
