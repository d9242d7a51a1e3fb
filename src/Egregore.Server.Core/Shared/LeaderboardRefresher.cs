using Egregore.World;

namespace Egregore.Server.Core.Shared;

/// <summary>Keeps the <see cref="LeaderboardViews"/> of one world up to date. For the world's loop only.</summary>
/// <remarks>A view may show a score one commit before it is durable.</remarks>
internal sealed class LeaderboardRefresher(SharedData shared, SharedLink link, Transactor transactor)
{
    /// <summary>The maximum number of views that one tick updates. The others wait for the next.</summary>
    public const int ViewsPerTickMax = 64;

    private const int RefreshMs = 500;

    private readonly Table<LeaderboardView, string> _views = transactor.Db.Table<LeaderboardView, string>();

    // For each view: the row as it was last written here, and the version of the table that it shows.
    private readonly Dictionary<string, Shown> _shown = new(StringComparer.Ordinal);
    private readonly List<LeaderboardView> _due = [];

    // Where the next tick continues if the last one has used up its share.
    private string _nextId = "";

    /// <summary>Call it after the world has undone transactions, which may have changed views.</summary>
    public void Reload() => _shown.Clear();

    public void Tick(long nowMs)
    {
        if (_shown.Count > 2 * _views.Count)
        {
            foreach (var id in _shown.Keys.Where(id => !_views.Contains(id)).ToArray())
                _shown.Remove(id);
        }

        _due.Clear();
        foreach (var view in _views.Rows.From(_nextId))
        {
            if (_due.Count == ViewsPerTickMax)
                break;
            if (
                !_shown.TryGetValue(view.Id, out var shown)
                || !ReferenceEquals(shown.View, view)
                || nowMs >= shown.DueMs
            )
            {
                _due.Add(view);
            }
        }

        if (_due.Count > 0)
            transactor.Write(() => _due.ForEach(view => Refresh(view, nowMs)));
        _nextId = _due.Count == ViewsPerTickMax ? _due[^1].Id + '\0' : "";
    }

    /// <summary>Reads the part of a leaderboard that a view asks for, within a transaction of the rows.</summary>
    public static LeaderboardView Read(SharedRows rows, LeaderboardView view)
    {
        var (_, definition, index) = LeaderboardViews.Find(rows.Db.Definition, view.Board);
        var (table, field) = (rows.Db.Tables[definition!.Ordinal], definition.Rankings[index]);
        var ranking = table.Source!.Rankings[index];
        var best = table
            .RowsOfPlayer(LeaderboardViews.ViewerOf(view))
            .Where(row => field.GroupOf(row) == view.Per)
            .MinBy(field.OrderOf);
        var entries = ranking.Top(view.Per, view.Top);
        var top = entries.Count;
        if (best is not null)
            entries.AddRange(ranking.Around(best, view.Around));
        var players = entries.ConvertAll(entry => table.PublicPlayerOf(entry.Row));
        return view with
        {
            Count = ranking.CountOf(view.Per),
            Own = entries.FindIndex(top, entry => table.KeyText(entry.Row) == table.KeyText(best!)),
            Ranks = [.. entries.Select(entry => entry.Rank)],
            Scores = [.. entries.Select(entry => field.Score(entry.Row))],
            Keys = [.. entries.Select(entry => table.KeyText(entry.Row))],
            Players = [.. players.Select(player => player?.ToString() ?? "")],
            Names = [.. players.Select(player => player is { } id ? rows.Names.Find(id)?.Name ?? "" : "")],
        };
    }

    private void Refresh(LeaderboardView view, long nowMs)
    {
        var viewer = LeaderboardViews.ViewerOf(view);
        if (!transactor.Sessions.All.Any(session => session.Peer == viewer))
        {
            _views.ApplyRow(view.Id, null);
            return;
        }

        var isKnown = _shown.TryGetValue(view.Id, out var shown) && ReferenceEquals(shown.View, view);
        var table = isKnown ? shown.Table : LeaderboardViews.Find(transactor.Definition, view.Board).Table!;
        lock (shared.Gate)
        {
            var (version, fresh) = (shared.Rows.VersionOf(table), view);
            // If rows are on their way, the next tick tries again.
            if ((!isKnown || shown.Version != version) && !link.TryRead(() => fresh = Read(shared.Rows, view)))
                return;
            if (!fresh.Equals(view))
            {
                _views.ApplyRow(view.Id, view = fresh);
                link.Names?.Invalidate();
            }

            _shown[view.Id] = new Shown(view, table, version, nowMs + RefreshMs);
        }
    }

    private readonly record struct Shown(LeaderboardView View, TableDefinition Table, long Version, long DueMs);
}
