-- The last group in the journal of the shared tables, whose world is named '(shared)'. Appending a group raises it.
CREATE TABLE shared_head (number bigint NOT NULL) WITH (fillfactor = 10);
INSERT INTO shared_head VALUES (0);
