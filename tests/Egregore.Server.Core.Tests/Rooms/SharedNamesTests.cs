using System.Collections.Immutable;
using Egregore.Internal;
using Egregore.Testing;
using Egregore.World;

namespace Egregore.Server.Core.Tests;

/// <summary>The names of players who are in another room, or offline.</summary>
public sealed partial class SharedNamesTests
{
    private readonly TestWorld<Club> _world = new();
    private readonly TestPlayer _ada;
    private readonly TestPlayer _bob;

    public SharedNamesTests() => (_ada, _bob) = (_world.Join("Ada", "red"), _world.Join("Bob", "blue"));

    [Fact]
    public void A_friends_name_reaches_only_the_owner_of_the_row_also_after_a_restart()
    {
        var eve = _world.Join("Eve", "red");
        _ada.Call(Club.Calls.Befriend([_bob.Id]));
        AwaitName(_ada);
        _world.Advance(seconds: 2);
        Assert.Empty(eve.Rows<NameList>());

        _bob.Leave();
        _world.Restart();
        AwaitName(_ada.JoinAlso("green"));
    }

    [Fact]
    public void A_public_row_names_its_players_except_in_private_fields()
    {
        _bob.Call(Club.Calls.Found(spy: _world.Join("Cy", "blue").Id));
        AwaitName(_ada);
        _world.Advance(seconds: 2);
        Assert.Equal("Bob", Assert.Single(Assert.Single(_ada.Rows<NameList>()).Names));
    }

    [Fact]
    public void A_leaderboard_names_its_players()
    {
        _bob.Call(Club.Calls.Win());
        _ada.Leaderboard("scores.wins");
        AwaitName(_ada);
    }

    [Fact]
    public void A_reducer_knows_every_name_and_a_replay_agrees()
    {
        _bob.Leave();
        _world.Restart();
        _ada.Call(Club.Calls.Greet(_bob.Id));

        Assert.Equal("Bob", Assert.Single(_ada.Rows<Club.Greeting>()).Name);
        Assert.True(JournalReplay.Run(WorldDefinition.Of(new Club()), _world.Journal("red")).IsEqual);
    }

    [Fact]
    public void A_flood_of_ids_fills_only_its_senders_list()
    {
        var eve = _world.Join("Eve", "red");
        eve.Call(Club.Calls.Befriend([.. Enumerable.Range(1, 5_000).Select(i => new PeerId(1, (ulong)i)), _bob.Id]));
        _ada.Call(Club.Calls.Befriend([_bob.Id]));

        AwaitName(_ada);
        _world.Advance(seconds: 30);
        Assert.Empty(eve.Rows<NameList>());
    }

    private void AwaitName(TestPlayer viewer) =>
        _world.AdvanceUntil(() => viewer.Query<string>("Describe", _bob.Id) == "Bob", secondsMax: 3);

    public sealed partial class Club : Game
    {
        [Table(Scope = Scope.Account, BytesMax = 100_000)]
        public partial record Circle([Key, Owner] PeerId Player, ImmutableArray<PeerId> Friends);

        [Table(Scope = Scope.Game)]
        public partial record Guild([Key] int Id, PeerId Leader, [Private] PeerId Spy);

        [Table(Scope = Scope.Account)]
        public partial record Score([Key] PeerId Player, [Ranked] int Wins);

        [Table]
        public partial record Greeting([Key] string Name);

        [Reducer(BytesMax = 100_000)]
        private void Befriend(ReducerContext ctx, ImmutableArray<PeerId> friends) =>
            Circles.Put(new(ctx.Sender, friends));

        [Reducer]
        private void Found(ReducerContext ctx, PeerId spy) => Guilds.Put(new(1, ctx.Sender, spy));

        [Reducer]
        private void Win(ReducerContext ctx) => Scores.Put(new(ctx.Sender, 1));

        [Reducer]
        private void Greet(ReducerContext ctx, PeerId player) => Greetings.Put(new(NameOf(player)));

        [Query]
        private string Describe(PeerId player) => NameOf(player);
    }
}
