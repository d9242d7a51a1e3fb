using Egregore.Server.Sqlite;

namespace Egregore.Server.Regions;

/// <summary>The name of a room or a region, as the body of a request or a response.</summary>
internal sealed record Named(string Name);

/// <summary>
/// Says in which region the room of a name is, if the name itself does not. Each method throws a
/// <see cref="TimeoutException"/> or a <see cref="System.Data.Common.DbException"/> if it cannot.
/// </summary>
internal interface IRoomBindings
{
    /// <summary>Binds a name to a region, unless it is bound. Returns the name's region.</summary>
    Task<string> ClaimAsync(string name, string region);

    /// <summary>A page of a region's names, in order, that nobody has asked for lately.</summary>
    Task<string[]> ListAsync(string region, string after);

    /// <summary>Frees some of a region's names, unless somebody has just asked for them.</summary>
    Task UnbindAsync(string region, string[] names);
}

/// <summary>The bindings in the home region's database. Thread-safe.</summary>
internal sealed class RoomBindings(SqlDatabase database, GameRegions regions, LocalRooms rooms)
    : IRoomBindings,
        IDisposable
{
    public const int PageSize = 500;

    public static readonly SqlFormat Format = new(
        "regions",
        "region_schema",
        new(
            First: 1,
            new SqlStep(
                "CREATE TABLE region_room (name text PRIMARY KEY, region text NOT NULL, asked_ms bigint NOT NULL)"
            )
        )
    );

    /// <summary>A name stays bound for this long, even without a room. Its first player is still joining.</summary>
    private const int FreshMs = 60_000;

    public Task PrepareAsync() => database.WriteAsync(Format.Upgrade);

    public async Task<string> ClaimAsync(string name, string region)
    {
        // Home's rooms may be older than the other regions.
        if (await rooms.ExistsAsync(name))
            return regions.Here;
        return await database.WriteAsync(sql =>
        {
            var bound = sql.Find<string>($"SELECT region FROM region_room WHERE name = {name}");
            var chosen = bound is not null && regions.TryFind(bound, out _) ? bound : region;
            // A region asks only if it lacks the room, so this delays the sweep of a name that is about to be used.
            sql.Run(
                $"""
                INSERT INTO region_room VALUES ({name}, {chosen}, {sql.NowMs})
                ON CONFLICT (name) DO UPDATE SET region = {chosen}, asked_ms = {sql.NowMs}
                """
            );
            return chosen;
        });
    }

    public async Task<string[]> ListAsync(string region, string after) =>
        [
            .. await database.ReadAsync(sql =>
                sql.Rows<string>(
                    $"""
                    SELECT name FROM region_room WHERE name > {after} AND region = {region}
                      AND asked_ms < {sql.NowMs - FreshMs}
                    ORDER BY name LIMIT {PageSize}
                    """
                )
            ),
        ];

    public Task UnbindAsync(string region, string[] names) =>
        database.WriteAsync(sql =>
        {
            foreach (var name in names)
            {
                sql.Run(
                    $"""
                    DELETE FROM region_room
                    WHERE name = {name} AND region = {region} AND asked_ms < {sql.NowMs - FreshMs}
                    """
                );
            }
        });

    public void Dispose() => database.Dispose();
}

/// <summary>The same bindings, from a distant region. Home knows which region asks.</summary>
internal sealed class DistantBindings(HomeRegion home) : IRoomBindings
{
    public async Task<string> ClaimAsync(string name, string region) =>
        (await home.AskAsync<Named>("rooms/bind", new Named(name))).Name;

    public Task<string[]> ListAsync(string region, string after) =>
        home.AskAsync<string[]>("rooms/list", new Named(after));

    public Task UnbindAsync(string region, string[] names) => home.AskAsync<bool>("rooms/unbind", names);
}
