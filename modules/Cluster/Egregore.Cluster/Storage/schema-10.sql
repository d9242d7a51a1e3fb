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
