using Egregore.Protocol;
using Egregore.World;

namespace Egregore;

/// <summary>
/// The parts of leaderboards that players watch. A client calls a reducer, which adds a row that only this client
/// receives, and the server keeps the row up to date. The rows are not durable, so a client asks again if its row
/// disappears.
/// </summary>
internal static class LeaderboardViews
{
    public const string TableName = "leaderboard_views";
    public const string ReducerName = "watch_leaderboard";

    // These limits keep a row small enough for one message.
    public const int SlotsMax = 8;
    public const int TopMax = 100;
    public const int AroundMax = 10;
    public const int KeyBytesMax = 128;

    public static void Register(WorldBuilder world)
    {
        if (!world.HasLeaderboards)
            return;
        var views = world.Table<LeaderboardView, string>(TableName, view => view.Id).OwnedBy(ViewerOf).NotDurable();
        views.IsDerived = true;
        world
            .Reducer<LeaderboardWatch>(ReducerName, (ctx, watch) => Watch(ctx, ctx.Db.Table(views), watch))
            .ForSpectators();
    }

    public static string IdOf(PeerId viewer, int slot) => FormattableString.Invariant($"{viewer}:{slot}");

    public static PeerId ViewerOf(LeaderboardView view) =>
        PeerId.TryParse(view.Id.AsSpan(0, PeerId.TextLength), out var viewer) ? viewer : default;

    /// <summary>The leaderboards that players may watch, with names such as <c>high_scores.best_time</c>.</summary>
    public static IEnumerable<(string Name, TableDefinition Table, int Index)> Of(WorldDefinition world) =>
        world
            .Tables.Where(table => !table.IsHidden)
            .SelectMany(table => table.Rankings.Select((field, i) => ($"{table.Name}.{field.Name}", table, i)))
            .Where(board => board.table.Rankings[board.i].IsPublic);

    /// <summary>
    /// Finds a leaderboard by its name in C#, on a page or in the schema. The table is null if there is no match.
    /// </summary>
    public static (string Name, TableDefinition? Table, int Index) Find(WorldDefinition world, string board)
    {
        return Of(world)
            .FirstOrDefault(one => Plain(one.Name).Equals(Plain(board), StringComparison.OrdinalIgnoreCase));

        static string Plain(string name) => name.Replace("_", "", StringComparison.Ordinal);
    }

    /// <summary>Why a request is invalid; null if it is valid.</summary>
    public static string? Problem(WorldDefinition world, LeaderboardWatch watch)
    {
        if (Find(world, watch.Board) is not (var name, { } table, var index))
        {
            var names = string.Join(", ", Of(world).Select(one => one.Name));
            return names.Length == 0
                ? "The game has no leaderboards: mark a field of a table as [Ranked]."
                : $"The game has no such leaderboard, only [{names}].";
        }

        var isGrouped = table.Rankings[index].IsGrouped;
        return watch.Top is < 0 or > TopMax ? $"A leaderboard's top must be 0 to {TopMax}."
            : watch.Around is < 0 or > AroundMax ? $"A leaderboard's around must be 0 to {AroundMax}."
            : watch.Per.Length > KeyBytesMax ? $"A leaderboard's per must have at most {KeyBytesMax} characters."
            : isGrouped == watch.Per.Length > 0 ? null
            : isGrouped ? $"The leaderboard {name} is declared with Per: pass that field's value as per."
            : $"The leaderboard {name} is not declared with Per: leave per out.";
    }

    private static void Watch(ReducerContext ctx, Table<LeaderboardView, string> views, LeaderboardWatch watch)
    {
        if (watch.Slot is < 0 or >= SlotsMax)
            ctx.Reject($"A player can watch at most {SlotsMax} leaderboards at once.");
        var id = IdOf(ctx.Sender, watch.Slot);
        if (watch.Board.Length == 0)
        {
            views.Delete(id);
            return;
        }

        if (Problem(ctx.Db.Definition, watch) is { } problem)
            ctx.Reject(problem);
        views.Put(
            new LeaderboardView
            {
                Id = id,
                Board = watch.Board,
                Per = watch.Per,
                Top = watch.Top,
                Around = watch.Around,
            }
        );
    }
}
