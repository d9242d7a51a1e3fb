using System.Diagnostics;
using Egregore.Client;
using Egregore.Cluster.Storage;
using Egregore.Server.Nodes;
using Egregore.Tools.Bench.Nodes;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Zones;
using Npgsql;
using Xunit.Abstractions;

namespace Egregore.Cluster.Tests;

/// <summary>A zone splits and merges on real nodes, which are killed during the handoff.</summary>
[Trait("Suite", "Full")]
public sealed class SplitTests(Postgres postgres, ITestOutputHelper output) : IClassFixture<Postgres>, IAsyncLifetime
{
    // The zone from x = 256 to 768, and its quadrant up to x = 512, in which players begin.
    private const string Parent = "z-1-0";
    private const string Quadrant = "z-2-1-1";

    private readonly NpgsqlDataSource _data = NpgsqlDataSource.Create(postgres.Database);
    private readonly List<Planter> _planters = [];
    private Node[] _nodes = [];

    public async Task InitializeAsync()
    {
        string[] load = ["--zone-players", "4", "--zone-seconds", "1"];
        var game = typeof(Grove).Assembly.Location;
        _nodes = await Startup.AllAsync(3, _ => Node.StartAsync(postgres.Database, game, load));
    }

    public async Task DisposeAsync()
    {
        Array.ForEach(_nodes, node => node.Dispose());
        foreach (var planter in _planters)
            await planter.Client.DisposeAsync();
        await _data.DisposeAsync();
    }

    [Fact]
    public async Task No_tree_is_lost_or_planted_twice()
    {
        PrepareHold();
        Hold(Quadrant);
        foreach (var x in (int[])[340, 428, 340, 428])
        {
            var options = new GameClientOptions { Direct = false };
            _planters.Add(new Planter(await GameClient.JoinAsync(_nodes[0].Address, new Grove(), options), x));
        }

        await KillWhenHeldAsync(Parent);
        Hold(Parent);
        Assert.Contains(_nodes, node => node.Log.Contains($"zone {Quadrant} splits from {Parent}"));
        await StopAsync(_planters[1..]);
        await KillWhenHeldAsync(Quadrant);
        await StopAsync(_planters[..1]);

        _nodes.Single(node => !node.HasEnded).Kill();
        var names = (string[])Query("SELECT array_agg(name) FROM world WHERE name LIKE 'z-%'")!;
        var zones = names.Append(HostedWorlds.Main).ToDictionary(name => name, Open);
        var trees = zones
            .Values.SelectMany(zone =>
                zone.Db.Table<Grove.Tree, long>()
                    .Rows.Where(tree => zone.Zone!.Map.Of(tree.Place) == zone.Zone!.Map.Here)
            )
            .ToLookup(tree => tree.Planter);
        Assert.Empty(zones[Parent].Zone!.Map.SplitOff);
        foreach (var planter in _planters)
        {
            Assert.Equal(planter.Trees, trees[planter.Client.Self].Count());
            Assert.Single(zones.Values, zone => zone.Zone!.Players.WhereIs(planter.Client.Self) is { Zone: "" });
        }

        output.WriteLine($"{_planters.Sum(planter => planter.Trees)} trees; zones: {string.Join(' ', names)}");
    }

    /// <summary>
    /// Makes the database reject a world's groups that contain an ownership record. The node retries them.
    /// </summary>
    private void PrepareHold()
    {
        // The journal identifies a table by the FNV-1a hash of its name.
        var table = "$deeds".Aggregate(2166136261u, (hash, letter) => unchecked((hash ^ letter) * 16777619));
        var ownerships = Convert.ToHexString(BitConverter.GetBytes(table));
        Query(
            $"""
            CREATE TABLE held AS SELECT '' AS world;
            CREATE SEQUENCE turned_down;
            CREATE FUNCTION hold() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
              IF NEW.world IN (SELECT world FROM held) AND position('\x{ownerships}'::bytea IN NEW.bytes) > 0 THEN
                PERFORM nextval('turned_down');
                RAISE serialization_failure;
              END IF;
              RETURN NEW;
            END $$;
            CREATE TRIGGER hold BEFORE INSERT ON journal_group FOR EACH ROW EXECUTE FUNCTION hold()
            """
        );
    }

    private void Hold(string taker) =>
        Query($"SELECT setval('turned_down', 1, false); UPDATE held SET world = '{taker}'");

    /// <summary>Kills the giving node once the region has left its journal, but is not yet in the receiver's.</summary>
    private async Task KillWhenHeldAsync(string giver)
    {
        await PlayUntilAsync(() => Query("SELECT is_called FROM turned_down") is true);
        var url = (string)Query($"SELECT node FROM world WHERE name = '{giver}'")!;
        _nodes.Single(node => node.Url == url).Kill();
        Hold("");
        var before = _planters
            .Where(planter => planter.Plants)
            .ToDictionary(planter => planter, planter => planter.Trees);
        await PlayUntilAsync(() => before.All(one => one.Key.Trees > one.Value + 2));
    }

    private async Task StopAsync(List<Planter> planters)
    {
        planters.ForEach(planter => planter.Plants = false);
        await PlayUntilAsync(() => planters.TrueForAll(planter => planter.IsDone));
        foreach (var planter in planters)
            await planter.Client.DisposeAsync();
    }

    private async Task PlayUntilAsync(Func<bool> isDone)
    {
        var clock = Stopwatch.StartNew();
        while (!isDone())
        {
            if (clock.Elapsed > Patience.Time)
                Assert.Fail(string.Join('\n', _nodes.Select(node => node.Log)));
            _planters.ForEach(planter => planter.Step());
            await Task.Delay(20);
        }

        output.WriteLine($"played for {clock.Elapsed.TotalSeconds:0.0} s");
    }

    private object? Query(string sql)
    {
        using var command = _data.CreateCommand(sql);
        return command.ExecuteScalar();
    }

    private Transactor Open(string world)
    {
        using var store = new PgJournalStore(
            _data,
            world,
            new ClusterOptions { Database = postgres.Database, NodeUrl = "http://test" }
        );
        var transactor = WorldRecovery.Open(WorldDefinition.Of(new Grove()), store, new NullOutput()).Transactor;
        transactor.EnterZone(ZoneId.TryParse(world, out var zone) ? zone : default, splits: true, 0);
        return transactor;
    }

    private sealed class NullOutput : ITransactorOutput
    {
        public void Send(ulong session, Kind kind, ReadOnlySpan<byte> payload) { }

        public void ReducerFailed(string reducer, Exception exception) => Assert.Fail(exception.ToString());
    }

    /// <summary>Walks in a zigzag around its position, and plants a tree in every tenth frame.</summary>
    private sealed class Planter(GameClient client, int x)
    {
        private Task? _answer;
        private (int X, int Y) _direction = (127, 50);
        private int _frame;

        public GameClient Client => client;

        public int Trees { get; private set; }

        public bool Plants { get; set; } = true;

        public bool IsDone => !Plants && _answer is null;

        public void Step()
        {
            if (IsDone)
                return;
            client.Update();
            if (Math.Abs(client.Me.X - x) > 30)
                _direction.X = client.Me.X > x ? -127 : 127;
            if (Math.Abs(client.Me.Y - 64) > 50)
                _direction.Y = client.Me.Y > 64 ? -50 : 50;
            client.Move(new TopDownInput((sbyte)_direction.X, (sbyte)_direction.Y));
            if (_answer is { IsCompleted: true })
            {
                if (_answer.IsCompletedSuccessfully)
                    Trees++;
                else
                    Assert.Contains("no room", _answer.Exception!.Message);
                _answer = null;
            }

            if (Plants && ++_frame % 10 == 0)
                _answer ??= client.CallAsync(Grove.Calls.Plant());
        }
    }
}
