using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;

namespace Egregore.Server.Core.Tests;

/// <summary>Honest players of games at each tick rate.</summary>
public sealed class TickRateTests
{
    public static TheoryData<int, bool> Rates()
    {
        TheoryData<int, bool> data = [];
        foreach (var rateHz in (int[])[10, 20, 30, 60])
        {
            foreach (var hasLinks in (bool[])[false, true])
                data.Add(rateHz, hasLinks);
        }

        return data;
    }

    [Theory]
    [MemberData(nameof(Rates))]
    public void Honest_players_are_never_corrected_or_accused(int rateHz, bool hasLinks)
    {
        var world = new TestWorld(
            () => new Dice { TickRateHz = rateHz },
            options: new() { Server = new() { DirectLinks = hasLinks } }
        );
        TestPlayer[] all = [world.Join("Ada"), world.Join("Bob", room: "blue")];
        List<string> refusals = [];
        foreach (var player in all)
            player.ClientCore.RefusedByServer += refusal => refusals.Add(refusal.Text);

        // 40 s of play, with four calls a second.
        for (var round = 0; round < 160; round++)
        {
            foreach (var player in all)
                player.Move(new TopDownInput((sbyte)(round / 8 % 2 == 0 ? 127 : -127), 0));
            var calls = Array.ConvertAll(all, player => player.BeginCall(Dice.Calls.Roll(6)));
            world.Advance(seconds: 0.25);
            Assert.All(calls, call => Assert.Equal((true, null), (call.IsDone, call.Error)));
        }

        Assert.Empty(world.Reputation().Incidents);
        Assert.Empty(refusals);
        Assert.All(all, player => Assert.Equal((true, 0), (player.IsConnected, player.Corrections)));
    }
}
