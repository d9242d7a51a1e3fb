using Npgsql;
using Orleans.GrainDirectory;

namespace Egregore.Cluster.Worlds;

/// <summary>
/// Where worlds run, in the database. The directory that Orleans has in its nodes' memory loses entries when a node
/// ends, and then worlds move that were well.
/// </summary>
internal sealed class PlaceDirectory(NpgsqlDataSource data) : IGrainDirectory
{
    public const string Name = "worlds";

    public Task<GrainAddress?> Register(GrainAddress address) => Register(address, null);

    public async Task<GrainAddress?> Register(GrainAddress address, GrainAddress? previousAddress)
    {
        await using var command = Command(
            "INSERT INTO place AS p VALUES ($1, $2, $3, $4) ON CONFLICT (grain) DO UPDATE "
                + "SET activation = $2, silo = $3, version = $4 WHERE p.activation = $5 AND p.silo = $6",
            address.GrainId.ToString(),
            address.ActivationId.ToParsableString(),
            address.SiloAddress!.ToParsableString(),
            address.MembershipVersion.Value,
            previousAddress?.ActivationId.ToParsableString() ?? "",
            previousAddress?.SiloAddress?.ToParsableString() ?? ""
        );
        return await command.ExecuteNonQueryAsync() == 1 ? address : await Lookup(address.GrainId);
    }

    public async Task Unregister(GrainAddress address)
    {
        await using var command = Command(
            "DELETE FROM place WHERE grain = $1 AND activation = $2",
            address.GrainId.ToString(),
            address.ActivationId.ToParsableString()
        );
        await command.ExecuteNonQueryAsync();
    }

    public async Task<GrainAddress?> Lookup(GrainId grainId)
    {
        await using var command = Command(
            "SELECT activation, silo, version FROM place WHERE grain = $1",
            grainId.ToString()
        );
        await using var reader = await command.ExecuteReaderAsync();
        if (!await reader.ReadAsync())
            return null;
        return new GrainAddress
        {
            GrainId = grainId,
            ActivationId = ActivationId.FromParsableString(reader.GetString(0)),
            SiloAddress = SiloAddress.FromParsableString(reader.GetString(1)),
            MembershipVersion = new MembershipVersion(reader.GetInt64(2)),
        };
    }

    public async Task UnregisterSilos(List<SiloAddress> siloAddresses)
    {
        await using var command = Command(
            "DELETE FROM place WHERE silo = ANY($1)",
            siloAddresses.Select(silo => silo.ToParsableString()).ToArray()
        );
        await command.ExecuteNonQueryAsync();
    }

    /// <summary>How many worlds each node has.</summary>
    public async Task<Dictionary<SiloAddress, int>> CountAsync()
    {
        await using var command = Command("SELECT silo, count(*)::int FROM place GROUP BY silo");
        await using var reader = await command.ExecuteReaderAsync();
        var worlds = new Dictionary<SiloAddress, int>();
        while (await reader.ReadAsync())
            worlds[SiloAddress.FromParsableString(reader.GetString(0))] = reader.GetInt32(1);
        return worlds;
    }

    private NpgsqlCommand Command(string sql, params ReadOnlySpan<object> values)
    {
        var command = data.CreateCommand(sql);
        foreach (var value in values)
            command.Parameters.Add(new NpgsqlParameter { Value = value });
        return command;
    }
}
