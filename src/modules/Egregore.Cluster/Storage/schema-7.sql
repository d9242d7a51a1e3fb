-- What a sleeping room is worth: 0 if nobody has played in it, 1 if somebody has, 2 if it is marked to keep.
ALTER TABLE world ADD COLUMN retention smallint NOT NULL DEFAULT 1;
