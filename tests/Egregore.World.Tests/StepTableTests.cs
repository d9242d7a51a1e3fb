using Egregore.Wire;
using Egregore.World.Tests.One;

namespace Egregore.World.Tests;

/// <summary>The server computes Ann's steps late, and they read the rows as of their ticks.</summary>
public sealed class StepTableTests
{
    private const long StartMs = 1_000_000;

    private static readonly PeerId Ann = new(1, 1);
    private static readonly PeerId Bob = new(1, 2);

    private readonly Truth _truth = new World().Truth;

    // The first read starts the table's history.
    public StepTableTests() => CountAt(0);

    [Fact]
    public void A_step_sees_no_later_insert_update_or_delete()
    {
        Put(Bob, count: 1, atMs: 100);
        Put(Bob, count: 2, atMs: 200);
        Put(Bob, count: 3, atMs: 200);
        _truth.Run("take-item", new TakeItem { Id = 1 }, Bob, StartMs + 300);
        Assert.Equal([null, 1, 1, 3, 3, null], new[] { 99, 100, 199, 200, 299, 300 }.Select(CountAt));
    }

    [Fact]
    public void A_step_sees_its_players_own_change_but_not_what_others_did_after_that()
    {
        Put(Bob, count: 1, atMs: 100);
        Put(Ann, count: 2, atMs: 200);
        Put(Bob, count: 3, atMs: 300);
        Assert.Equal(2, CountAt(50));
    }

    [Fact]
    public void A_rejected_call_is_never_seen()
    {
        Put(Bob, count: 1, atMs: 100);
        Assert.Equal("as asked", _truth.Run("put-item", World.Item(1, 2, fail: 1), Bob, StartMs + 200).Text);
        Put(Bob, count: 3, atMs: 300);
        Assert.Equal([null, 1, 1, 3], new[] { 50, 150, 250, 350 }.Select(CountAt));
    }

    [Fact]
    public void A_client_reads_the_current_rows()
    {
        Put(Bob, count: 1, atMs: 100);
        Assert.Equal(1, new StepContext(_truth.Db, Ann, StartMs).Table<Item, ulong>().Find(1)!.Count);
    }

    [Fact]
    public void Changes_are_kept_for_four_seconds()
    {
        Put(Bob, count: 1, atMs: 100);
        _truth.Run("put-item", World.Item(2, 1), Bob, StartMs + 4_100);
        Assert.Null(CountAt(50));
        _truth.Run("put-item", World.Item(2, 2), Bob, StartMs + 4_101);
        Assert.Equal(1, CountAt(50));
    }

    [Fact]
    public void A_flood_of_changes_displaces_the_oldest()
    {
        var history = new RowHistory<string, int>();
        history.Add(0, "before", StartMs, Bob);
        for (var i = 1; i < 16_384; i++)
            history.Add(1 + (i % 3), null, StartMs, Bob);
        Assert.Equal("before", history.Find(0, "now", 0, Ann));
        history.Add(1, null, StartMs, Bob);
        Assert.Equal("now", history.Find(0, "now", 0, Ann));
    }

    [Theory]
    [InlineData("private")]
    [InlineData("owner")]
    [InlineData("rule")]
    public void A_step_that_reads_hidden_rows_is_told_why_it_cannot(string how)
    {
        var game = WorldDefinition.Create("private", 1, world =>
        {
            var items = world.Table<Item, ulong>("item", item => item.Id);
            _ = how switch
            {
                "private" => items.Hidden(),
                "owner" => items.OwnedBy(item => Ann),
                _ => items.VisibleTo((viewer, item, db) => true),
            };
        });
        var error = Assert.Throws<InvalidOperationException>(() =>
            new StepContext(new Database(game), Ann, 0).Table<Item, ulong>()
        );
        Assert.StartsWith("A step reads the table item, whose rows are hidden", error.Message);
    }

    private void Put(PeerId sender, int count, int atMs) =>
        Assert.Equal("", _truth.Run("put-item", World.Item(1, count), sender, StartMs + atMs).Text);

    private int? CountAt(int ms) =>
        new StepContext(_truth.Db, Ann, StartMs + ms, StartMs + ms).Table<Item, ulong>().Find(1)?.Count;
}
