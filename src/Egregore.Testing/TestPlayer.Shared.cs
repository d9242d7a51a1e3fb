using Egregore.Client;

namespace Egregore.Testing;

/// <content>Other rooms, and leaderboards.</content>
public sealed partial class TestPlayer
{
    /// <summary>Joins another room as the same player, as in a second tab, and stays in this one.</summary>
    /// <param name="room">A room, which is created if necessary; null for the main world.</param>
    /// <returns>The player's client in that room.</returns>
    /// <inheritdoc cref="TestWorld.Join" path="/exception"/>
    public TestPlayer JoinAlso(string? room) => _world.Add(Name, room ?? "", Network, Client.Key).WaitUntilJoined();

    /// <summary>
    /// Watches a leaderboard, and advances time until its entries have arrived. They stay up to date as time passes.
    /// </summary>
    /// <inheritdoc cref="Leaderboards.Open" path="/*[not(self::summary)]"/>
    public override Leaderboard Leaderboard(string name, int top = 10, int around = 2, object? per = null)
    {
        var board = base.Leaderboard(name, top, around, per);
        _world.AdvanceUntil(() => board.IsLoaded);
        return board;
    }

    /// <summary>Watches a leaderboard without advancing time.</summary>
    internal Leaderboard BeginLeaderboard(string name, int top) => base.Leaderboard(name, top);
}
