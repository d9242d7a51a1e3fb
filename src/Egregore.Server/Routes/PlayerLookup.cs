using Egregore.Server.Core.Immunity;
using Egregore.Server.Operations;

namespace Egregore.Server.Routes;

/// <summary>The parameters of a route that describes the player in its path.</summary>
internal sealed record PlayerLookup(
    string Player,
    PlayerDirectory Players,
    SanctionStore Sanctions,
    ReputationService Reputation,
    EgregoreWorlds Worlds,
    WorldInspector Inspector,
    NodeRequests Nodes,
    TimeProvider Time
)
{
    /// <exception cref="ConsoleRefusalException">The path has no id.</exception>
    internal PeerId Id => ConsolePlayerApi.IdOf(Player);

    /// <param name="hasEngineRows">Whether to include the tables that the game does not declare.</param>
    public async Task<PlayerDetails> DescribeAsync(bool hasEngineRows)
    {
        var entry = await Players.FindAsync(Id) ?? new PlayerEntry(Id.ToString(), "", 0, 0, []);
        var rows = await Worlds.ExportAccountAsync(Id, includePrivate: true);
        var nowMs = Time.GetUtcNow().ToUnixTimeMilliseconds();
        var hours = Reputation.TrustOf(Id, nowMs).Evidence;
        return new PlayerDetails(
            (await ConsolePlayerApi.CompleteAsync([entry], Nodes, Reputation, Time))[0],
            await Sanctions.ListAsync(Id),
            Reputation.Describe(Id, nowMs),
            hours.Right,
            hours.Wrong,
            rows.Where(table => hasEngineRows || Inspector.TableNames.Contains(table.Key))
                .ToDictionary(table => table.Key, table => WorldInspector.ToJson(table.Value)),
            nowMs
        );
    }
}
