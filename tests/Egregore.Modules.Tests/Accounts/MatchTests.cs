using Egregore.Testing;

namespace Egregore.Accounts.Tests;

/// <summary>Matchmaking and saves belong to the account, and their hooks see it.</summary>
public sealed partial class MatchTests
{
    private readonly TestWorld<League> _world = new();

    [Fact]
    public void A_player_who_may_not_play_takes_no_seat()
    {
        var guest = _world.FindMatch("Guest");
        Assert.Contains("Sign in", Assert.Throws<InvalidOperationException>(guest.Wait).Message);
    }

    [Fact]
    public void A_second_device_searches_and_loads_with_the_accounts_roles()
    {
        var ada = _world.JoinSignedIn("Ada", room: "a");
        ada.Call(League.Calls.Save());
        Assert.Throws<ReducerRejectedException>(() => ada.Load(0));
        Assert.Throws<ReducerRejectedException>(ada.FindMatch().Wait);

        _world.Grant(ada.Id, "member");
        var phone = _world.JoinAs(ada, room: "b").Load(0).FindMatch().Wait();
        Assert.Equal(ada.Id, Assert.Single(phone.Rows<League.Seat>()).Player);
    }

    internal sealed partial class League : Game
    {
        [Table]
        public partial record Seat([Key] PeerId Player);

        public override IReadOnlyList<Module> Modules => [new AccountsModule { RequiredProvider = "passkey" }];

        public override int SaveSlots => 1;

        protected override MatchRules OnMatch(ReducerContext ctx) =>
            ctx.Account.Roles.Contains("member") ? new() { Players = 1 } : throw ctx.Reject("Members only.");

        protected override void OnLoad(ReducerContext ctx, SavedRoom save) => OnMatch(ctx);

        protected override void OnJoin(ReducerContext ctx) => Seats.Put(new(ctx.Sender));

        [Reducer]
        private void Save(ReducerContext ctx) => ctx.Save(0, $"{Seats.Count}");
    }
}
