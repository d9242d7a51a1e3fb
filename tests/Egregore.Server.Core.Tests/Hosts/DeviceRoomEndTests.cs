namespace Egregore.Server.Core.Tests;

/// <summary>A device's room that makes way for another one still ends, so its stakes are not lost.</summary>
public sealed partial class DeviceRoomEndTests
{
    private const int Coins = 100;

    [Fact]
    public void A_new_room_ends_the_one_that_it_replaces()
    {
        var device = Stake(() => new Poker());

        device.Start(device.Owner.Id, setup => setup with { IsNew = true });
        device.Start(device.Owner.Id);

        var ada = device.Owner.Reload();
        Assert.Equal(new Poker.Wallet(ada.Id, Coins, Ends: 1), Assert.Single(ada.Rows<Poker.Wallet>()));
        Assert.Empty(ada.Rows<Poker.Stake>());
    }

    [Fact]
    public void The_pending_payout_of_a_closed_room_runs_before_the_room_is_deleted()
    {
        var device = Stake(() => new Poker());
        device.Owner.Call(Poker.Calls.Finish());

        device.Start(device.Owner.Id);

        var ada = device.Owner.Reload();
        Assert.Equal(new Poker.Wallet(ada.Id, 2 * Coins, Ends: 1), Assert.Single(ada.Rows<Poker.Wallet>()));
    }

    [Fact]
    public void A_room_whose_hook_fails_still_makes_way_and_the_log_says_so()
    {
        var device = Stake(() => new Poker { IsBroken = true });
        device.World.ExpectsExceptions = true;

        device.Start(device.Owner.Id, setup => setup with { IsNew = true });

        Assert.Empty(device.Owner.Reload().Rows<Poker.Stake>());
        Assert.Contains(device.World.Log, line => line.Contains("replaced without its end", StringComparison.Ordinal));
    }

    private static TestDevice Stake(Func<Game> game)
    {
        var device = new TestDevice(game);
        device.Owner.Call(Poker.Calls.Bet());
        return device;
    }

    public sealed partial class Poker : Game
    {
        [Table(Scope = Scope.Account)]
        public partial record Wallet([Key] PeerId Player, int Coins, int Ends);

        [Table]
        public partial record Stake([Key] PeerId Player, int Coins);

        public bool IsBroken { get; init; }

        protected override void OnRoomEnd(ReducerContext ctx, RoomEnd end)
        {
            if (IsBroken)
                throw ctx.Reject("Not now.");
            foreach (var stake in Stakes.Rows.ToArray())
            {
                var wallet = Wallets.Find(stake.Player)!;
                Wallets.Put(wallet with { Coins = wallet.Coins + stake.Coins, Ends = wallet.Ends + 1 });
            }
        }

        [Reducer]
        private void Bet(ReducerContext ctx)
        {
            Wallets.Put(new(ctx.Sender, Coins: 0, Ends: 0));
            Stakes.Put(new(ctx.Sender, Coins));
        }

        [Reducer]
        private void Finish(ReducerContext ctx)
        {
            ctx.Schedule(Calls.Award(ctx.Sender), ctx.WorldTimeMs + (3 * 86_400_000));
            ctx.CloseRoom("It is over.");
        }

        [Reducer(Internal = true)]
        private void Award(ReducerContext ctx, PeerId winner) => Stakes.Put(new(winner, 2 * Coins));
    }
}
