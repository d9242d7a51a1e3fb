-- The shared tables are a sorted map, with a log of its latest changes. The first node imports the journal '(shared)'.
CREATE TABLE shared_entry (key bytea PRIMARY KEY, value bytea NOT NULL);
CREATE TABLE shared_log (start bigint PRIMARY KEY, next bigint NOT NULL, writer uuid NOT NULL, bytes bytea NOT NULL);
ALTER TABLE shared_log ALTER COLUMN bytes SET STORAGE EXTERNAL;

-- The end of that log, the node that may append to it, and the nodes that wait for their turn.
CREATE TABLE shared_lease (
  next bigint NOT NULL, holder uuid, expires timestamptz NOT NULL, waiting uuid[] NOT NULL) WITH (fillfactor = 10);
INSERT INTO shared_lease VALUES (0, NULL, '-infinity', '{}');

-- Nodes of earlier versions must not append to the old journal any more.
DROP TABLE shared_head;
