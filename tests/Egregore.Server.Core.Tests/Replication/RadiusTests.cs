using Egregore.Internal;
using Egregore.Testing;
using Egregore.World;
using static Egregore.Server.Core.Tests.Replication.Petri;

namespace Egregore.Server.Core.Tests.Replication;

/// <summary>Finding rows by their edge.</summary>
public sealed class RadiusTests
{
    private readonly TestWorld<Petri> _world = new();

    private Table<Blob, int> Blobs => _world.World(null).Transactor.Db.Table<Blob, int>();

    private Table<Pellet, int> Pellets => _world.World(null).Transactor.Db.Table<Pellet, int>();

    [Fact]
    public void Touching_finds_what_a_scan_finds_while_rows_move_and_change_their_size()
    {
        var random = new DeterministicRandom(1);
        for (var round = 0; round < 200; round++)
        {
            if (round % 20 == 0)
                _world.Call(Calls.Scatter(pellets: 500, blobs: 300));
            _world.Call(Calls.Burst(random.Next(300)));
            var from = Position.At(random.Next(Side + 200) - 100, random.Next(Side + 200) - 100);
            var to = Position.At(from.X + random.Next(80) - 40, from.Y + random.Next(80) - 40);
            var radius = random.Next(4) * random.Next(12);

            var near = Blobs.Rows.Where(blob => blob.At.DistanceTo(from) <= radius + blob.Radius);
            Assert.Equal(near.OrderBy(blob => blob.At.DistanceTo(from)), Blobs.Touching(from, radius));
            var passed = Blobs
                .Along(from, to, double.PositiveInfinity)
                .Where(blob => Blobs.Along(from, to, radius + blob.Radius).Contains(blob));
            if (round % 10 == 0)
                Assert.Equal(passed, Blobs.Touching(from, to, radius));
            Assert.Equal(Pellets.Along(from, to, radius), Pellets.Touching(from, to, radius));
        }
    }

    [Theory]
    [InlineData(double.NaN, 0)]
    [InlineData(-5, 0)]
    [InlineData(2, 2)]
    [InlineData(128, 128)]
    [InlineData(5_000, 5_000)]
    public void A_row_reaches_exactly_as_far_as_its_radius(double radius, double reach)
    {
        _world.Call(Calls.PutBlob(1, Position.At(-16, 0), radius));
        Assert.Throws<ReducerRejectedException>(() => _world.Call(Calls.Burst(1, isRejected: true)));

        Assert.Single(Blobs.Touching(Position.At(-17 - reach, 0), 1));
        Assert.Empty(Blobs.Touching(Position.At(-17.01 - reach, 0), 1));
    }

    [Fact]
    public void A_replay_finds_the_same_rows_of_a_table_that_is_not_durable()
    {
        _world.Call(Calls.Scatter(blobs: 300));
        for (var x = 0; x < Side; x += 50)
            _world.Call(Calls.Search(Position.At(x, 200), Position.At(x + 30, 210), 2));

        Assert.All(_world.Rows<Finding>(), finding => Assert.NotEmpty(finding.Text));
        Assert.True(JournalReplay.Run(WorldDefinition.Of(new Petri()), _world.Journal("")).IsEqual);
    }

    [Fact]
    public void A_search_that_finds_nothing_allocates_nothing()
    {
        _world.Call(Calls.Scatter(pellets: 500));
        _world.Call(Calls.PutBlob(1, Position.At(10, 10), 1));
        _world.Call(Calls.PutBlob(2, Position.At(40, 10), 20));
        var (blobs, pellets, from, to) = (Blobs, Pellets, Position.At(12, 12), Position.At(13, 12));
        Assert.Equal(0, Search());

        var before = GC.GetAllocatedBytesForCurrentThread();
        Search();
        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());

        int Search() => blobs.Touching(from, to, 0.1).Count + pellets.Touching(from, to, 0.1).Count;
    }
}
