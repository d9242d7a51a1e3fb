-- What nodes learn of players' conduct. Rows are added one after the other, so that whoever has read up to a number has
-- missed none below it; now and then one row takes the place of all before it.
CREATE TABLE conduct (number bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, bytes bytea NOT NULL);

-- When worlds went on at another node.
CREATE TABLE move (
  number bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, world text NOT NULL, source text NOT NULL,
  target text NOT NULL, at timestamptz NOT NULL DEFAULT clock_timestamp());
CREATE FUNCTION keep_move() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
  INSERT INTO move (world, source, target) VALUES (new.name, old.node, new.node);
  RETURN NULL;
END $$;
CREATE TRIGGER moved AFTER UPDATE OF node ON world
  FOR EACH ROW WHEN (old.node <> new.node) EXECUTE FUNCTION keep_move();

-- When somebody was last seen in a world that runs; it is also visited when it is taken.
ALTER TABLE world ADD COLUMN visited timestamptz;
