using Egregore.Testing;

namespace Egregore.Server.Core.Tests.Replication;

/// <summary>
/// Large tables with cells, fast rows, owners or a visibility method reach a joining player in slices.
/// </summary>
public sealed partial class SlicedTablesTests
{
    private const int Rows = 20_000;

    private readonly TestWorld _world = new TestWorld<Prairie>();

    public enum Sort
    {
        Cells,
        Fast,
        Owned,
        Tested,
        Selected,
    }

    public static TheoryData<Sort> Sorts => [.. Enum.GetValues<Sort>()];

    [Theory]
    [MemberData(nameof(Sorts))]
    public void No_flush_encodes_more_than_a_slice(Sort sort)
    {
        var ada = _world.Join("Ada");
        Fill(sort, ada);
        _world.Join("Bob");
        _world.StopServer();
        _world.StartServer();
        var replicator = _world.World(null).Transactor.Replicator;
        var (encoded, most) = (0L, 0L);

        _world.AdvanceUntil(() =>
        {
            most = Math.Max(most, replicator.RecordCounts.Encoded - encoded);
            encoded = replicator.RecordCounts.Encoded;
            return encoded >= Rows;
        });

        Assert.InRange(most, 1, 2_200);
    }

    [Theory]
    [MemberData(nameof(Sorts))]
    public void Each_player_gets_just_its_rows_while_they_change(Sort sort)
    {
        var ada = _world.Join("Ada");
        Fill(sort, ada);
        _world.Call(Prairie.Calls.Stir(sort, ada.Id, flushes: 150));

        // First nobody has the rows, then they are shared with a viewer.
        ada = ada.Reload();
        Assert.Equal(ada.Sees<Prairie.Tally>(0)!.Weight, WeightsSeenBy(ada).Sum(row => row.Weight));
        var bob = _world.Join("Bob");
        Assert.Equal(
            sort is Sort.Owned ? 0 : bob.Sees<Prairie.Tally>(0)!.Weight,
            WeightsSeenBy(bob).Sum(row => row.Weight)
        );

        _world.Advance(seconds: 10);
        (int, int)[] visible =
        [
            .. _world.Rows<Prairie.Shrub>().Where(row => row.At.X < 100).Select(row => (row.Id, row.Weight)),
            .. _world.Rows<Prairie.Moth>().Select(row => (row.Id, row.Weight)),
            .. _world.Rows<Prairie.Seed>().Where(row => row.Player == ada.Id).Select(row => (row.Id, row.Weight)),
            .. _world.Rows<Prairie.Burrow>().Where(row => row.IsOpen).Select(row => (row.Id, row.Weight)),
            .. _world.Rows<Prairie.Track>().Where(row => row.IsFresh).Select(row => (row.Id, row.Weight)),
        ];
        Assert.Equal(visible, WeightsSeenBy(ada));
        Assert.Equal(sort is Sort.Owned ? [] : visible, WeightsSeenBy(bob));
    }

    private static (int Id, int Weight)[] WeightsSeenBy(TestPlayer player) =>
        [
            .. player.Rows<Prairie.Shrub>().Select(row => (row.Id, row.Weight)),
            .. player.Rows<Prairie.Moth>().Select(row => (row.Id, row.Weight)),
            .. player.Rows<Prairie.Seed>().Select(row => (row.Id, row.Weight)),
            .. player.Rows<Prairie.Burrow>().Select(row => (row.Id, row.Weight)),
            .. player.Rows<Prairie.Track>().Select(row => (row.Id, row.Weight)),
        ];

    private void Fill(Sort sort, TestPlayer owner)
    {
        for (var from = 0; from < Rows; from += 5_000)
            _world.Call(Prairie.Calls.Fill(sort, owner.Id, from, 5_000));
        _world.Advance(seconds: 10);
    }

    internal sealed partial class Prairie : Game
    {
        [Table(Range = 40)]
        public partial record Shrub([Key] int Id, [Cell] Position At, int Weight);

        [Table(Durable = false, Fast = true)]
        public partial record Moth([Key] int Id, int Weight);

        [Table]
        public partial record Seed([Key] int Id, [Owner] PeerId Player, int Weight);

        [Table]
        public partial record Burrow([Key] int Id, bool IsOpen, int Weight);

        [Table]
        public partial record Track([Key] int Id, bool IsFresh, int Weight);

        /// <summary>The sum of the weights that can be seen.</summary>
        [Table]
        public partial record Tally([Key] int Id, int Weight);

        [Table(Private = true)]
        public partial record Share([Key] int Id, int Weight);

        protected override IMotion Motion => new TopDown { Width = 20, Height = 20 };

        protected override int? TeamOf(PeerId player) => 0;

        [Visibility]
        private bool Sees(PeerId viewer, Burrow burrow) => burrow.IsOpen;

        [Visibility]
        private IEnumerable<Track> SeenBy(int team) => Tracks.Rows.Where(track => track.IsFresh);

        [Reducer(Internal = true)]
        private void Fill(ReducerContext ctx, Sort sort, PeerId owner, int from, int count)
        {
            for (var id = from; id < from + count; id++)
                Set(sort, owner, id, weight: 1, isVisible: true);
        }

        /// <summary>Changes, hides, shows, deletes and inserts rows in each of the next flushes.</summary>
        [Reducer(Internal = true)]
        private void Stir(ReducerContext ctx, Sort sort, PeerId owner, int flushes)
        {
            for (var i = 0; i < 40; i++)
                Set(sort, owner, (ctx.Random.Next(220) * 100) - 1_000, ctx.Random.Next(5), ctx.Random.Next(3) > 0);
            if (flushes > 1)
                ctx.Schedule(Calls.Stir(sort, owner, flushes - 1), ctx.WorldTimeMs + 30);
        }

        /// <summary>A row without weight is deleted.</summary>
        private void Set(Sort sort, PeerId owner, int id, int weight, bool isVisible)
        {
            var share = isVisible || sort is Sort.Fast ? weight : 0;
            Tallies.Put(new(0, (Tallies.Find(0)?.Weight ?? 0) + share - (Shares.Find(id)?.Weight ?? 0)));
            Shares.Put(new(id, share));
            if (weight == 0)
                _ = Shrubs.Delete(id) | Moths.Delete(id) | Seeds.Delete(id) | Burrows.Delete(id) | Tracks.Delete(id);
            else if (sort is Sort.Cells)
                Shrubs.Put(new(id, Position.At(isVisible ? (id + weight) % 23 : 500, id % 19), weight));
            else if (sort is Sort.Fast)
                Moths.Put(new(id, weight));
            else if (sort is Sort.Owned)
                Seeds.Put(new(id, isVisible ? owner : new(1, 1), weight));
            else if (sort is Sort.Tested)
                Burrows.Put(new(id, isVisible, weight));
            else
                Tracks.Put(new(id, isVisible, weight));
        }
    }
}
