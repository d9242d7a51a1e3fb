-- A node that takes a world over raises its epoch, so the writes of earlier owners match no row.
CREATE TABLE world (
  name text PRIMARY KEY,
  epoch bigint NOT NULL,
  owner uuid NOT NULL,
  node text NOT NULL,
  taken timestamptz NOT NULL DEFAULT clock_timestamp(),
  -- When it last had players. A takeover counts as a visit too.
  visited timestamptz,
  -- The address whose share of rooms a room is in. Until a node opens the room, its epoch is 0 and its node is empty.
  maker text,
  -- When a room has to run for its scheduled calls, in milliseconds since the Unix epoch. It is 0 while the room runs,
  -- so that another node takes it over if its own dies.
  alarm bigint,
  -- What a sleeping room is worth: 0 if nobody has played in it, 1 if somebody has, 2 if it is marked to keep.
  retention smallint NOT NULL DEFAULT 1);
CREATE INDEX world_alarm ON world (alarm) WHERE alarm IS NOT NULL;

CREATE TABLE journal_group (world text NOT NULL, number bigint NOT NULL, bytes bytea NOT NULL, PRIMARY KEY (world, number));
CREATE TABLE snapshot (world text NOT NULL, number bigint NOT NULL, PRIMARY KEY (world, number));
CREATE TABLE snapshot_part (
  world text NOT NULL, snapshot bigint NOT NULL, part int NOT NULL, bytes bytea NOT NULL,
  PRIMARY KEY (world, snapshot, part));
-- Rows are packed already: PostgreSQL need not try to compress them.
ALTER TABLE journal_group ALTER COLUMN bytes SET STORAGE EXTERNAL;
ALTER TABLE snapshot_part ALTER COLUMN bytes SET STORAGE EXTERNAL;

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
  FOR EACH ROW WHEN (old.node NOT IN ('', new.node)) EXECUTE FUNCTION keep_move();

-- The secrets of challenges, tickets and sign-ins. Times are milliseconds since the Unix epoch.
CREATE TABLE login_key (starts bigint PRIMARY KEY, secret bytea NOT NULL);

-- Challenges and tickets that have been used, until they expire. Unlogged, so that a login waits for no disk.
CREATE UNLOGGED TABLE login_nonce (nonce bytea PRIMARY KEY, expires bigint NOT NULL);

-- The shared tables are a sorted map, with a log of its latest changes.
CREATE TABLE shared_entry (key bytea PRIMARY KEY, value bytea NOT NULL);
CREATE TABLE shared_log (start bigint PRIMARY KEY, next bigint NOT NULL, writer uuid NOT NULL, bytes bytea NOT NULL);
ALTER TABLE shared_log ALTER COLUMN bytes SET STORAGE EXTERNAL;

-- The end of that log, the node that may append to it, and the nodes that wait for their turn.
CREATE TABLE shared_lease (
  next bigint NOT NULL, holder uuid, expires timestamptz NOT NULL, waiting uuid[] NOT NULL) WITH (fillfactor = 10);
INSERT INTO shared_lease VALUES (0, NULL, '-infinity', '{}');

-- Each node's version, the address at which other nodes fetch its pages, and whether it drains.
CREATE TABLE node (
  silo text PRIMARY KEY, url text NOT NULL, address text NOT NULL, build text NOT NULL,
  started timestamptz NOT NULL DEFAULT now(), draining boolean NOT NULL DEFAULT false);

-- Where worlds run: the grain directory.
CREATE TABLE place (grain text PRIMARY KEY, activation text NOT NULL, silo text NOT NULL, version bigint NOT NULL);

-- Membership of Orleans: a version row for each cluster, a row for each incarnation of a node. Orleans 10 reads the texts in
-- OrleansQuery once at its start, by these keys, and runs them with these parameters and result columns.
CREATE TABLE cluster_version (
  cluster text PRIMARY KEY, version int NOT NULL DEFAULT 0, changed timestamptz NOT NULL DEFAULT now());
CREATE TABLE cluster_silo (
  cluster text NOT NULL REFERENCES cluster_version, address text NOT NULL, port int NOT NULL, generation int NOT NULL,
  silo_name text NOT NULL, host_name text NOT NULL, status int NOT NULL, proxy_port int NOT NULL,
  suspects text, started timestamptz NOT NULL, alive timestamptz NOT NULL,
  PRIMARY KEY (cluster, address, port, generation));
CREATE TABLE OrleansQuery (QueryKey text PRIMARY KEY, QueryText text NOT NULL);

INSERT INTO OrleansQuery VALUES
('GatewaysQueryKey', '
  SELECT address AS "Address", proxy_port AS "ProxyPort", generation AS "Generation"
  FROM cluster_silo WHERE cluster = @DeploymentId AND status = @Status AND proxy_port > 0'),
('MembershipReadAllKey', '
  SELECT v.version AS "Version", s.address AS "Address", s.port AS "Port", s.generation AS "Generation",
    s.silo_name AS "SiloName", s.host_name AS "HostName", s.status AS "Status", s.proxy_port AS "ProxyPort",
    s.suspects AS "SuspectTimes", s.started AS "StartTime", s.alive AS "IAmAliveTime"
  FROM cluster_version v LEFT JOIN cluster_silo s USING (cluster) WHERE v.cluster = @DeploymentId'),
('MembershipReadRowKey', '
  SELECT v.version AS "Version", s.address AS "Address", s.port AS "Port", s.generation AS "Generation",
    s.silo_name AS "SiloName", s.host_name AS "HostName", s.status AS "Status", s.proxy_port AS "ProxyPort",
    s.suspects AS "SuspectTimes", s.started AS "StartTime", s.alive AS "IAmAliveTime"
  FROM cluster_version v
  LEFT JOIN cluster_silo s
    ON s.cluster = v.cluster AND s.address = @Address AND s.port = @Port AND s.generation = @Generation
  WHERE v.cluster = @DeploymentId'),
('InsertMembershipVersionKey', '
  WITH i AS (INSERT INTO cluster_version (cluster) VALUES (@DeploymentId) ON CONFLICT DO NOTHING RETURNING 1)
  SELECT EXISTS (SELECT 1 FROM i)'),
('UpdateIAmAlivetimeKey', '
  UPDATE cluster_silo SET alive = @IAmAliveTime
  WHERE cluster = @DeploymentId AND address = @Address AND port = @Port AND generation = @Generation'),
('InsertMembershipKey', '
  WITH v AS (
    UPDATE cluster_version SET version = version + 1, changed = now()
    WHERE cluster = @DeploymentId AND version = @Version AND NOT EXISTS (
      SELECT 1 FROM cluster_silo
      WHERE cluster = @DeploymentId AND address = @Address AND port = @Port AND generation = @Generation)
    RETURNING cluster),
  i AS (
    INSERT INTO cluster_silo
    SELECT cluster, @Address, @Port, @Generation, @SiloName, @HostName, @Status, @ProxyPort, NULL, @StartTime,
      @IAmAliveTime
    FROM v RETURNING 1)
  SELECT EXISTS (SELECT 1 FROM i)'),
('UpdateMembershipKey', '
  WITH v AS (
    UPDATE cluster_version SET version = version + 1, changed = now()
    WHERE cluster = @DeploymentId AND version = @Version RETURNING cluster),
  u AS (
    UPDATE cluster_silo s SET status = @Status, suspects = @SuspectTimes, alive = @IAmAliveTime FROM v
    WHERE s.cluster = v.cluster AND s.address = @Address AND s.port = @Port AND s.generation = @Generation RETURNING 1)
  SELECT EXISTS (SELECT 1 FROM u)'),
('DeleteMembershipTableEntriesKey', '
  WITH s AS (DELETE FROM cluster_silo WHERE cluster = @DeploymentId)
  DELETE FROM cluster_version WHERE cluster = @DeploymentId'),
('CleanupDefunctSiloEntriesKey', '
  DELETE FROM cluster_silo WHERE cluster = @DeploymentId AND status = 6 AND alive < @IAmAliveTime'),
('CleanupDefunctSiloEntryKey', '
  DELETE FROM cluster_silo
  WHERE cluster = @DeploymentId AND address = @Address AND port = @Port AND generation = @Generation AND status = 6
    AND started = @StartTime AND alive = @IAmAliveTime AND suspects IS NOT DISTINCT FROM @SuspectTimes');
