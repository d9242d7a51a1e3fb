using Egregore.Testing;

namespace Egregore.Server.Core.Tests.Rooms;

/// <summary>Tests with a <see cref="Casino"/>.</summary>
public abstract class CasinoTest
{
    protected const long MinuteMs = 60_000;
    protected const long DayMs = 24 * 60 * MinuteMs;

    protected CasinoTest() => World = NewWorld(new());

    protected TestWorld World { get; set; }

    /// <summary>It holds from the next opening of a room, as after a deploy.</summary>
    protected bool HasBug { get; set; }

    /// <inheritdoc cref="HasBug"/>
    protected bool RunsCalls { get; set; }

    protected IReadOnlyList<Casino.Trace> Traces => World.Rows<Casino.Trace>();

    protected string[] Story => [.. Traces.Select(trace => trace.What)];

    protected TestWorld NewWorld(AuthorityOptions options) =>
        new(() => new Casino { HasBug = HasBug, RunsCalls = RunsCalls }, options: new() { Server = options });

    protected int CoinsOf(TestPlayer player) =>
        World.Rows<Casino.Wallet>().Single(one => one.Player == player.Id).Coins;

    /// <summary>A new player joins a room, makes calls, and leaves.</summary>
    protected TestPlayer Play(string room, params ReducerCall[] calls)
    {
        var player = World.Join("Ada", room);
        foreach (var call in calls)
            player.Call(call);
        player.Leave();
        World.Advance(0.2);
        return player;
    }

    protected void SkipMinutes(double minutes) => World.Skip(TimeSpan.FromMinutes(minutes));

    protected void SkipDays(double days) => World.Skip(TimeSpan.FromDays(days));
}
