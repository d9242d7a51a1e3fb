using Egregore.Internal;
using Egregore.Server.Core.Shared;
using Egregore.Testing;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Server.Core.Tests;

/// <summary><c>Clear</c> empties a shared table that has more rows than a reducer may iterate over.</summary>
public sealed partial class SharedClearTests
{
    private const int RowsMax = 20;

    private readonly TestWorld _world = new(
        () => new League(),
        options: new() { Server = new() { Shared = new() { RowsMax = RowsMax } } }
    );

    [Fact]
    public void A_repeating_timer_resets_a_leaderboard_of_more_than_ten_thousand_rows()
    {
        var world = new TestWorld<League>();
        world.Call(League.Calls.Fill(0, 10_100));
        world.Call(League.Calls.EndSeasonIn(1_000));
        world.Advance(seconds: 1.5);
        Assert.Empty(world.Rows<League.Record>());

        world.Call(League.Calls.Fill(0, 3));
        world.Advance(seconds: 1);
        Assert.Empty(world.Rows<League.Record>());
    }

    [Fact]
    public void Players_ranks_indexes_and_later_writes_of_the_same_call_see_an_empty_table()
    {
        var (ada, bob) = (_world.Join("Ada", "a"), _world.Join("Bob", "b"));
        for (var season = 1; season <= 3; season++)
        {
            _world.Call(League.Calls.Fill(0, 3 * RowsMax));
            bob.Call(League.Calls.Win(500));
            Assert.Equal("Bob", bob.Leaderboard("records.wins").Top[0].Name);

            Assert.Equal("0 0 0 False 1 1", ada.Call(League.Calls.Restart(season)));

            _world.Advance(seconds: 2);
            Assert.Empty(bob.Rows<League.Record>());
            Assert.Equal([new(ada.Id, season, Club: 0)], ada.Rows<League.Record>());
            Assert.Equal(["Ada"], bob.Leaderboard("records.wins").Top.Select(entry => entry.Name));
        }

        _world.Restart();
        Assert.Equal([new(ada.Id, 3, Club: 0)], _world.Rows<League.Record>());
    }

    [Fact]
    public void The_call_loads_none_of_the_rows_and_the_store_frees_them_later_also_after_a_restart()
    {
        for (var from = 0; from < 3_000; from += 1_000)
            _world.Call(League.Calls.Fill(from, 1_000));
        _world.Restart();
        var ada = _world.Join("Ada", "a");

        var call = ada.BeginCall(League.Calls.Restart(1));
        _world.AdvanceUntil(() => ada.Rows<League.Record>().Count == 1);
        call.Wait();
        _world.StopServer(kill: true);
        Assert.InRange(CountEntries(), 1_000, int.MaxValue);

        _world.StartServer();
        _world.Advance(seconds: 10);
        // The row, its index entry, its rank, eight nodes that count ranks, and the number of rows.
        Assert.Equal(12, CountEntries());
        Assert.Equal([new(ada.Id, 1, Club: 0)], _world.Rows<League.Record>());
    }

    [Fact]
    public void A_call_that_is_rejected_or_cannot_be_stored_clears_nothing()
    {
        var ada = _world.Join("Ada", "a");
        ada.Call(League.Calls.Win(7));
        _world.Call(League.Calls.Fill(0, 3 * RowsMax));

        Assert.Equal(
            "Not yet.",
            Assert.Throws<ReducerRejectedException>(() => ada.Call(League.Calls.Restart(-1))).Message
        );
        _world.IsDiskFull = true;
        Assert.Throws<InvalidOperationException>(() => ada.Call(League.Calls.Restart(1)));
        _world.IsDiskFull = false;
        _world.Advance(seconds: 10);

        Assert.Equal((3 * RowsMax) + 1, _world.Rows<League.Record>().Count);
        Assert.Equal(7, Assert.Single(ada.Rows<League.Record>()).Wins);
    }

    [Fact]
    public void A_table_that_stays_in_memory_is_cleared_beyond_the_changes_of_one_call()
    {
        _world.Call(League.Calls.Note(0, 40_000));
        _world.Call(League.Calls.Note(40_000, 40_000));

        _world.Call(League.Calls.Forget());

        _world.Restart();
        Assert.Equal([new(-1)], _world.Rows<League.Entry>());
    }

    [Fact]
    public void A_later_version_converts_only_the_rows_since_the_clear()
    {
        var isNext = false;
        var world = new TestWorld(() => isNext ? new NextLeague() : new League(), options: _world.Options);
        world.Call(League.Calls.Fill(0, 3_000));
        world.Call(League.Calls.EndSeasonIn(-1));
        world.Call(League.Calls.Fill(5, 1));

        isNext = true;
        world.Restart();

        Assert.Equal([new(new(1, 5), Wins: 5, Club: 0)], world.Rows<NextLeague.Record>());
    }

    private int CountEntries()
    {
        var id = WorldDefinition.Of(new League()).Tables.Single(table => table.Name == "records").Id;
        return _world.SharedStore.Exchange(new([EntryKeys.Under(EntryKeys.Of(id))])).Entries[0].Count;
    }

    internal sealed partial class League : Game
    {
        [Table(Scope = Scope.Account)]
        public partial record Record([Key] PeerId Player, [Ranked] int Wins, [Index] int Club);

        [Table(Scope = Scope.Game, Private = true)]
        public partial record Entry([Key] int Id);

        [Reducer]
        private void Win(ReducerContext ctx, int wins) => Records.Put(new(ctx.Sender, wins, Club: 0));

        [Reducer(Internal = true)]
        private void Fill(ReducerContext ctx, int from, int count)
        {
            for (var i = from; i < from + count; i++)
                Records.Put(new(new(1, (ulong)i), Wins: i % 100, Club: 0));
        }

        [Reducer]
        private string Restart(ReducerContext ctx, int wins)
        {
            Win(ctx, 1_000);
            Records.Clear();
            var cleared =
                $"{Records.Count} {RecordsByWins.Count} {RecordsByClub(0).Count} {Records.Contains(new(1, 1))}";
            Win(ctx, wins >= 0 ? wins : throw ctx.Reject("Not yet."));
            return $"{cleared} {Records.Rows.Count} {RecordsByWins.RankOf(ctx.Sender)}";
        }

        /// <summary>With a negative period, it ends one season now.</summary>
        [Reducer(Internal = true)]
        private void EndSeasonIn(ReducerContext ctx, int periodMs)
        {
            if (periodMs < 0)
                Records.Clear();
            else
                ctx.Schedule(Calls.EndSeason(periodMs), ctx.WorldTimeMs + periodMs);
        }

        [Reducer(Internal = true)]
        private void EndSeason(ReducerContext ctx, int periodMs)
        {
            EndSeasonIn(ctx, periodMs);
            Records.Clear();
        }

        [Reducer(Internal = true)]
        private void Note(ReducerContext ctx, int from, int count)
        {
            for (var i = from; i < from + count; i++)
                Entries.Put(new(i));
        }

        [Reducer(Internal = true)]
        private void Forget(ReducerContext ctx)
        {
            Entries.Clear();
            Entries.Put(new(-1));
        }
    }

    internal sealed partial class NextLeague : Game
    {
        [Table(Scope = Scope.Account)]
        public partial record Record([Key] PeerId Player, [Ranked] long Wins, [Index] int Club);
    }
}
