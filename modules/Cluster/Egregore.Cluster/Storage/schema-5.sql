-- When a room has to run for its scheduled calls, in milliseconds since the Unix epoch. It is 0 while the room runs, so
-- that another node takes it over if its own dies.
ALTER TABLE world ADD COLUMN alarm bigint;
CREATE INDEX world_alarm ON world (alarm) WHERE alarm IS NOT NULL;
