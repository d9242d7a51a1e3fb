using Egregore.World;
using Egregore.World.Shared;

namespace Egregore.Authority.Shared;

/// <summary>Keeps the <see cref="LeaderboardViews"/> of one world up to date. For the world's loop only.</summary>
internal sealed class LeaderboardHost(SharedData shared, Transactor transactor, SharedMirror mirror)
{
    /// <summary>The maximum number of views that one tick updates. The others wait for the next.</summary>
    public const int ViewsPerTickMax = 64;

    private const int RefreshMs = 500;

    private readonly Table<LeaderboardView, string> _views = transactor.Db.Table<LeaderboardView, string>();

    // For each view: the row as it was last written here, and the version of the ranking that it shows.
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

        if (_due.Count > 0 && !TryRefresh(nowMs))
            return;
        _nextId = _due.Count == ViewsPerTickMax ? _due[^1].Id + '\0' : "";
    }

    /// <summary>Reads the part of a leaderboard that a view asks for. Hold the lock of the shared rows.</summary>
    public static LeaderboardView Read(SharedData shared, LeaderboardView view)
    {
        var (table, index) = RankingOf(shared, view);
        var viewer = LeaderboardViews.ViewerOf(view);
        var position = table
            .RowsOfPlayer(viewer)
            .Select(row => index.PositionOf(view.Per, row))
            .Where(position => position >= 0)
            .DefaultIfEmpty(-1)
            .Min();
        List<RankedObject> entries = [.. index.Range(view.Per, 0, view.Top)];
        var from = Math.Max(0, position - view.Around);
        var own = position < 0 ? -1 : entries.Count + position - from;
        if (position >= 0)
            entries.AddRange(index.Range(view.Per, from, position + view.Around + 1 - from));
        var players = entries.ConvertAll(entry => table.PlayerOf(entry.Row));
        return view with
        {
            Count = index.CountOf(view.Per),
            Own = own,
            Ranks = [.. entries.Select(entry => entry.Rank)],
            Scores = [.. entries.Select(entry => entry.Score)],
            Keys = [.. entries.Select(entry => entry.Key)],
            Players = [.. players.Select(player => player?.ToString() ?? "")],
            Names = [.. players.Select(player => player is { } id ? shared.Names.Find(id)?.Name ?? "" : "")],
        };
    }

    private static (Table Table, IRankIndex Index) RankingOf(SharedData shared, LeaderboardView view)
    {
        var (_, definition, index) = LeaderboardViews.Find(shared.Db.Definition, view.Board);
        var table = shared.Db.Tables[definition!.Ordinal];
        return (table, table.RankIndexes[index]);
    }

    /// <summary>A tick does not wait for the commit of another world.</summary>
    private bool TryRefresh(long nowMs)
    {
        if (!shared.Gate.TryEnter())
            return false;
        try
        {
            transactor.Write(() => _due.ForEach(view => Refresh(view, nowMs)));
            return true;
        }
        finally
        {
            shared.Gate.Exit();
        }
    }

    private void Refresh(LeaderboardView view, long nowMs)
    {
        var viewer = LeaderboardViews.ViewerOf(view);
        if (!mirror.Has(viewer) && transactor.Sessions.Find(viewer) is null)
        {
            _views.ApplyRow(view.Id, null);
            return;
        }

        var isKnown = _shown.TryGetValue(view.Id, out var shown) && ReferenceEquals(shown.View, view);
        var index = isKnown ? shown.Index : RankingOf(shared, view).Index;
        var version = index.VersionOf(view.Per);
        if ((!isKnown || shown.Version != version) && Read(shared, view) is var fresh && !fresh.Equals(view))
            _views.ApplyRow(view.Id, view = fresh);
        _shown[view.Id] = new Shown(view, index, version, nowMs + RefreshMs);
    }

    private readonly record struct Shown(LeaderboardView View, IRankIndex Index, long Version, long DueMs);
}
