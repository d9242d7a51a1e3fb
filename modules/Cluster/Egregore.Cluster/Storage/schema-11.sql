-- How often the game has been restored, and how many of those restores each module has caught up with.
ALTER TABLE egregore ADD restores int NOT NULL DEFAULT 0;
ALTER TABLE redo_module ADD restores int NOT NULL DEFAULT 0;
