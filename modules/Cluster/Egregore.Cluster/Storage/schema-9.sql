-- Each node's version, the address at which other nodes fetch its pages, and whether it drains.
CREATE TABLE node (
  silo text PRIMARY KEY, url text NOT NULL, address text NOT NULL, build text NOT NULL,
  started timestamptz NOT NULL DEFAULT now(), draining boolean NOT NULL DEFAULT false);
