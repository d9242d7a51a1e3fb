using System.Collections.Immutable;
using Egregore.Protocol;
using Egregore.World;

namespace Egregore.Tests;

/// <summary>The code that the build generates for a query: a method that reads rows and returns a value.</summary>
public sealed class QueryTests
{
    private static readonly PeerId Ann = new(1, 1);
    private static readonly PeerId Bob = new(1, 2);

    private readonly GameRun _run = new(new CardGame());

    public QueryTests()
    {
        _run.Join(Ann);
        _run.Join(Bob);
    }

    [Fact]
    public void A_query_answers_from_the_current_rows()
    {
        Assert.Null(Winner());
        _run.Call(Ann, CardGame.Calls.Draw(1, 7));
        _run.Call(Bob, CardGame.Calls.Draw(2, 9));
        _run.Call(Bob, CardGame.Calls.Draw(3, 1));
        Assert.Equal(Bob, Winner());
        var cards = RunQuery<CardGame.Calls.CardsOfResult>(
            "cards_of",
            new CardGame.Calls.CardsOfArgs(Bob).ToArray()
        ).Value;
        Assert.Equal<int[]>([2, 3], [.. cards]);
    }

    [Fact]
    public void A_query_cannot_write_and_leaves_the_tables_closed()
    {
        Assert.Throws<InvalidOperationException>(() =>
            RunQuery<CardGame.Calls.StealResult>("steal", new CardGame.Calls.StealArgs().ToArray())
        );
        Assert.Empty(_run.Db.Table<CardGame.Card, int>().Rows);
        Assert.Throws<InvalidOperationException>(() => ReducerContext.Current);
    }

    [Fact]
    public void Arguments_of_another_kind_are_refused()
    {
        var query = _run.Db.Definition.FindQuery("winner")!;
        Assert.Throws<ArgumentException>(() => query.Ask(_run.Db, [1, 2, 3]));
        Assert.Null(_run.Db.Definition.FindQuery("draw"));
    }

    private PeerId? Winner() =>
        RunQuery<CardGame.Calls.WinnerResult>("winner", new CardGame.Calls.WinnerArgs().ToArray()).Value;

    private T RunQuery<T>(string name, byte[] arguments)
        where T : class, IFlatTable<T>
    {
        var answer = _run.Db.Definition.FindQuery(name)!.Ask(_run.Db, arguments);
        Assert.Equal(VerifyError.None, T.TryRead(answer, out var value));
        return value!;
    }
}

/// <summary>The highest card wins.</summary>
public sealed partial class CardGame : Game
{
    [Table]
    public partial record Card([Key] int Id, [Index] PeerId Owner, int Points);

    [Reducer]
    private void Draw(ReducerContext ctx, int id, int points) => Cards.Put(new Card(id, ctx.Sender, points));

    [Query]
    private PeerId? Winner() => Cards.Rows.MaxBy(card => card.Points)?.Owner;

    [Query]
    private ImmutableArray<int> CardsOf(PeerId player) => [.. CardsByOwner(player).Select(card => card.Id)];

    [Query]
    private bool Steal()
    {
        Cards.Put(new Card(0, default, 99));
        return true;
    }
}
