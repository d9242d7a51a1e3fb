using Egregore.Cluster.Storage;
using Npgsql;
using Orleans.GrainDirectory;

namespace Egregore.Cluster.Worlds;

/// <summary>
/// The grain directory of worlds, in the database. Orleans' directory in memory loses entries when a node fails, which
/// moves healthy worlds.
/// </summary>
internal sealed class WorldDirectory(NpgsqlDataSource data) : IGrainDirectory
{
    public const string Name = "worlds";

    public Task<GrainAddress?> Register(GrainAddress address) => Register(address, null);

    public async Task<GrainAddress?> Register(GrainAddress address, GrainAddress? previousAddress)
    {
        const string Sql = """
            INSERT INTO place AS p VALUES (@grain, @activation, @silo, @version) ON CONFLICT (grain) DO UPDATE
            SET activation = @activation, silo = @silo, version = @version
            WHERE p.activation = @oldActivation AND p.silo = @oldSilo
            """;
        var values = new
        {
            grain = address.GrainId.ToString(),
            activation = address.ActivationId.ToParsableString(),
            silo = address.SiloAddress!.ToParsableString(),
            version = address.MembershipVersion.Value,
            oldActivation = previousAddress?.ActivationId.ToParsableString() ?? "",
            oldSilo = previousAddress?.SiloAddress?.ToParsableString() ?? "",
        };
        return await data.ExecuteAsync(Sql, values) == 1 ? address : await Lookup(address.GrainId);
    }

    public Task Unregister(GrainAddress address) =>
        data.ExecuteAsync(
            "DELETE FROM place WHERE grain = @grain AND activation = @activation",
            new { grain = address.GrainId.ToString(), activation = address.ActivationId.ToParsableString() }
        );

    public async Task<GrainAddress?> Lookup(GrainId grainId)
    {
        const string Sql = "SELECT activation, silo, version FROM place WHERE grain = @grain";
        var rows = await data.QueryAsync<(string, string, long)>(Sql, new { grain = grainId.ToString() });
        if (rows is not [var (activation, silo, version)])
            return null;
        return new GrainAddress
        {
            GrainId = grainId,
            ActivationId = ActivationId.FromParsableString(activation),
            SiloAddress = SiloAddress.FromParsableString(silo),
            MembershipVersion = new MembershipVersion(version),
        };
    }

    public Task UnregisterSilos(List<SiloAddress> siloAddresses) =>
        data.ExecuteAsync(
            "DELETE FROM place WHERE silo = ANY(@silos)",
            new { silos = siloAddresses.Select(silo => silo.ToParsableString()).ToArray() }
        );

    /// <summary>How many worlds each node has.</summary>
    public async Task<Dictionary<SiloAddress, int>> CountAsync()
    {
        var rows = await data.QueryAsync<(string Silo, int Count)>("SELECT silo, count(*)::int FROM place GROUP BY 1");
        return rows.ToDictionary(row => SiloAddress.FromParsableString(row.Silo), row => row.Count);
    }
}
