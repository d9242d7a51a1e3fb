using Egregore.World.Tests.One;

namespace Egregore.World.Tests;

public sealed class StepTableTests
{
    private const long StartMs = 1_000_000;

    private static readonly PeerId Ann = new(1, 1);

    private readonly Transactor _transactor = new World().Transactor;

    [Fact]
    public void A_step_reads_the_current_rows_and_never_those_of_a_rejected_call()
    {
        Assert.Null(Count);
        Assert.Equal("", _transactor.Run("put-item", World.Item(1, 1), Ann, StartMs).Text);
        Assert.Equal("as asked", _transactor.Run("put-item", World.Item(1, 2, fail: 1), Ann, StartMs).Text);
        Assert.Equal(1, Count);
    }

    [Theory]
    [InlineData("private")]
    [InlineData("owner")]
    [InlineData("rule")]
    public void A_step_that_reads_hidden_rows_is_told_why_it_cannot(string how)
    {
        var game = WorldBuilder.Define("private", 1, world =>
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
        Assert.StartsWith("A step reads the table item, which has hidden rows", error.Message);
    }

    private int? Count => new StepContext(_transactor.Db, Ann, StartMs).Table<Item, ulong>().Find(1)?.Count;
}
