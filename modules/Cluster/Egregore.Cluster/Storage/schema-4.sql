-- The address whose share of rooms a room is in. Until a node opens the room, its epoch is 0 and its node is empty.
ALTER TABLE world ADD COLUMN maker text;
CREATE OR REPLACE TRIGGER moved AFTER UPDATE OF node ON world
  FOR EACH ROW WHEN (old.node NOT IN ('', new.node)) EXECUTE FUNCTION keep_move();
