using Egregore.Testing;

namespace Egregore.Server.Core.Tests;

/// <summary>A game with features that cannot be combined does not start, and the error says what to do.</summary>
public sealed partial class CombinationTests
{
    [Theory]
    [InlineData("zones rollback", "Remove ZoneCells")]
    [InlineData("zones saves", "Remove SaveSlots or ZoneCells")]
    [InlineData("zones seats", "Remove LocalPlayersMax or ZoneCells")]
    [InlineData("zones roomless", "Remove PlayersMax or ZoneCells")]
    [InlineData("rollback fog", "Remove Visibility")]
    [InlineData("rollback crowd", "allows 32 players, but PlayersMax is 33")]
    [InlineData("rollback private", "Move such fields into a private table")]
    [InlineData("rollback rows", "remove its [Owner] or [Visibility]")]
    [InlineData("rollback still", "Netcode.Rollback needs a Motion")]
    [InlineData("replays", "Remove ReplaySeconds")]
    [InlineData("delay", "it must be 0, or in a rollback game")]
    [InlineData("still bots", "The [Bot] method needs a Motion")]
    [InlineData("still ticks", "OnTick needs a Motion")]
    [InlineData("still areas", "Areas need a Motion")]
    [InlineData("still rows", "new Controls<TopDownInput>()")]
    public void The_start_refuses(string features, string advice)
    {
        var error = Assert.Throws<EgregoreEnvironmentException>(() => new TestWorld(() => new Mix(features)));

        Assert.StartsWith("The game Mix cannot start: ", error.Message, StringComparison.OrdinalIgnoreCase);
        Assert.Contains(advice, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_start_refuses_matchmaking_without_rooms()
    {
        var error = Assert.Throws<EgregoreEnvironmentException>(() => new TestWorld<Roomless>());

        Assert.EndsWith("Remove PlayersMax or OnMatch.", error.Message, StringComparison.Ordinal);
    }

    internal sealed partial class Roomless : Game
    {
        public override int PlayersMax => 0;

        protected override MatchRules OnMatch(ReducerContext ctx) => new();
    }

    internal sealed partial class Mix(string features) : Game
    {
        public Mix()
            : this("") { }

        public override int ZoneCells => Has("zones") ? 32 : 0;

        public override int SaveSlots => Has("saves") ? 1 : 0;

        public override int LocalPlayersMax => Has("seats") ? 2 : 1;

        public override int PlayersMax => Has("roomless") ? 0 : 16 + (Has("crowd") ? 17 : 0);

        public override int ReplaySeconds => Has("replays") ? 10 : 0;

        public override int SpectatorDelaySeconds => Has("delay") ? 2 : 0;

        protected override Netcode Netcode => Has("rollback") ? Netcode.Rollback : Netcode.Replicated;

        protected override IMotion Motion => Has("still") ? new Still() : new TopDown();

        protected override VisibilityRule? Visibility => Has("fog") ? (_, _, _, _) => true : null;

        protected override IReadOnlyList<Area> Areas => Has("areas") ? [new("door", default, Position.At(1, 1))] : [];

        protected override IReadOnlyList<GameSystem> Systems =>
            [
                .. With("bots", new Thinking()),
                .. With("ticks", new Ticking()),
                .. With("rows", new Steering()),
                .. With("private", new Hiding()),
            ];

        private bool Has(string feature) => features.Split(' ').Contains(feature);

        private GameSystem[] With(string feature, GameSystem system) => Has(feature) ? [system] : [];
    }

    internal sealed partial class Thinking : GameSystem
    {
        [Bot]
        private static TopDownInput? Think(ReducerContext ctx, PeerId seat) => null;
    }

    internal sealed partial class Ticking : GameSystem
    {
        protected override void OnTick(ReducerContext ctx) { }
    }

    internal sealed partial class Steering : GameSystem
    {
        [Table]
        public partial record Cart([Key, Controlled, Owner] PeerId Driver, int Speed);

        [Step]
        private static Cart Drive(Cart cart, TopDownInput input) => cart with { Speed = input.X };
    }

    internal sealed partial class Hiding : GameSystem
    {
        [Table]
        public partial record Card([Key] int Id, [Private] int Face);
    }
}
