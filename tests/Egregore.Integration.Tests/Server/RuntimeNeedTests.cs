using Egregore.Internal;
using Egregore.Server.Pages;
using Egregore.Server.Tests.Conversations;
using Egregore.World;

namespace Egregore.Server.Tests;

public sealed class RuntimeNeedTests
{
    [Theory]
    [InlineData(typeof(PlainGame), RuntimeNeed.Never)]
    [InlineData(typeof(PredictingGame), RuntimeNeed.Later)]
    [InlineData(typeof(Bazaar), RuntimeNeed.Later)]
    [InlineData(typeof(QueryingGame), RuntimeNeed.Later)]
    [InlineData(typeof(ConvertedKeyGame), RuntimeNeed.Never)]
    public void A_page_loads_dotnet_when_the_rules_need_it(Type type, string expected)
    {
        var game = (Game)Activator.CreateInstance(type)!;
        Assert.Equal(expected, RuntimeNeed.Of(game, WorldDefinition.Of(game)));
    }
}

public sealed partial class PlainGame : Game
{
    [Table]
    public partial record Note([Key] int Id);

    public override int SpectatorsMax => 1;
}

public sealed partial class PredictingGame : Game
{
    [Table]
    public partial record Note([Key] int Id);

    [Reducer(Predicted = true)]
    private void Add(ReducerContext ctx) => Notes.Put(new(1));
}

public sealed partial class QueryingGame : Game
{
    [Table]
    public partial record Note([Key] int Id);

    [Query]
    private int Count() => Notes.Count;
}

public sealed partial class ConvertedKeyGame : Game
{
    public readonly record struct Square(byte X, byte Y)
    {
        public static implicit operator int(Square square) => (8 * square.Y) + square.X;
    }

    [Table]
    public partial record Piece([Key] Square At);
}
