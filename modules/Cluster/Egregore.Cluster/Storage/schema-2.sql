-- A log of sanctions and reputation; see ReputationSharer.
CREATE TABLE conduct (number bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, bytes bytea NOT NULL);

-- The moves of worlds between nodes.
CREATE TABLE move (
  number bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, world text NOT NULL, source text NOT NULL,
  target text NOT NULL, at timestamptz NOT NULL DEFAULT clock_timestamp());
CREATE FUNCTION keep_move() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
  INSERT INTO move (world, source, target) VALUES (new.name, old.node, new.node);
  RETURN NULL;
END $$;
CREATE TRIGGER moved AFTER UPDATE OF node ON world
  FOR EACH ROW WHEN (old.node <> new.node) EXECUTE FUNCTION keep_move();

-- When a world last had players. A takeover counts as a visit too.
ALTER TABLE world ADD COLUMN visited timestamptz;
