using Egregore.Client.Core;
using Egregore.Protocol;

namespace Egregore.Client;

/// <summary>One line of a <see cref="Leaderboard"/>.</summary>
/// <param name="Rank">From 1. Equal scores share a rank.</param>
/// <param name="Player">Whose row it is; the default value if the row has no player.</param>
/// <param name="Name">The player's name when the row last changed; else the start of its id, or the key.</param>
/// <param name="Score">The ranked field.</param>
/// <param name="Key">The row's key, as text.</param>
public sealed record LeaderboardEntry(int Rank, PeerId Player, string Name, double Score, string Key);

/// <summary>A live part of a leaderboard. It keeps its last entries while the client is disconnected.</summary>
public sealed class Leaderboard : IDisposable
{
    private readonly Leaderboards _owner;
    private LeaderboardView? _view;

    internal Leaderboard(Leaderboards owner, LeaderboardWatch watch) => (_owner, Watch) = (owner, watch);

    /// <summary>Whether the server's first answer has arrived.</summary>
    public bool IsLoaded => _view is not null;

    /// <summary>The number of entries of the whole leaderboard.</summary>
    public int Count => _view?.Count ?? 0;

    /// <summary>The best entries, best first.</summary>
    public IReadOnlyList<LeaderboardEntry> Top { get; private set; } = [];

    /// <summary>The player's own entry with its neighbours; empty if the player has none.</summary>
    public IReadOnlyList<LeaderboardEntry> Around { get; private set; } = [];

    /// <summary>The player's best entry; null if it has none.</summary>
    public LeaderboardEntry? Own { get; private set; }

    internal LeaderboardWatch Watch { get; }

    internal long RequestAtMs { get; set; }

    /// <summary>Ends the updates.</summary>
    public void Dispose() => _owner.Close(this);

    internal void Show(LeaderboardView view)
    {
        if (ReferenceEquals(view, _view))
            return;
        _view = view;
        LeaderboardEntry[] entries = [.. view.Ranks.Select((rank, i) => EntryOf(view, rank, i))];
        var top = Math.Min(view.Top, view.Count);
        (Top, Around, Own) = (entries[..top], entries[top..], view.Own < 0 ? null : entries[view.Own]);
    }

    private static LeaderboardEntry EntryOf(LeaderboardView view, int rank, int i)
    {
        var hasPlayer = PeerId.TryParse(view.Players[i], out var player);
        var name =
            view.Names[i].Length > 0 ? view.Names[i]
            : hasPlayer ? view.Players[i][..6]
            : view.Keys[i];
        return new LeaderboardEntry(rank, player, name, view.Scores[i], view.Keys[i]);
    }
}

/// <summary>The leaderboards that one client watches. Use it on the thread of its client core.</summary>
/// <param name="core">The client.</param>
[System.ComponentModel.EditorBrowsable(System.ComponentModel.EditorBrowsableState.Never)]
public sealed class Leaderboards(ClientCore core)
{
    // The server forgets what a client watches when it restarts, and when the player moves to another zone.
    private const int RequestEveryMs = 2_000;

    private readonly Leaderboard?[] _slots = new Leaderboard?[LeaderboardViews.SlotsMax];
    private long _nowMs;

    /// <summary>Begins to watch a leaderboard.</summary>
    /// <param name="name">The table and its ranked field, such as <c>records.wins</c>.</param>
    /// <param name="top">How many of the best entries, 0 to 100.</param>
    /// <param name="around">How many neighbours on each side of the player's own entry, 0 to 10.</param>
    /// <param name="per">The value of the field that <c>[Ranked(Per = …)]</c> names; otherwise null.</param>
    /// <exception cref="ArgumentException">There is no such leaderboard, or an argument is out of range.</exception>
    /// <exception cref="InvalidOperationException">The client watches eight leaderboards already.</exception>
    public Leaderboard Open(string name, int top, int around, object? per)
    {
        var watch = new LeaderboardWatch
        {
            Slot = Array.IndexOf(_slots, null),
            Board = name,
            Per = FormattableString.Invariant($"{per}"),
            Top = top,
            Around = around,
        };
        if (LeaderboardViews.Problem(core.World, watch) is { } problem)
            throw new ArgumentException(problem);
        if (watch.Slot < 0)
        {
            throw new InvalidOperationException(
                $"A client watches at most {_slots.Length} leaderboards: dispose of one."
            );
        }
        return _slots[watch.Slot] = new Leaderboard(this, watch);
    }

    /// <summary>Takes what the server has sent, and asks for what is missing. Call it in each frame.</summary>
    public void Update(long nowMs)
    {
        _nowMs = nowMs;
        foreach (var board in _slots)
        {
            if (board is null)
                continue;
            var (watch, views) = (board.Watch, core.Cache.Db.Table<LeaderboardView, string>());
            var view = views.Find(LeaderboardViews.IdOf(core.Self, watch.Slot));
            if ((view?.Board, view?.Per, view?.Top, view?.Around) == (watch.Board, watch.Per, watch.Top, watch.Around))
            {
                if (view!.Count >= 0)
                    board.Show(view);
            }
            else if (core.IsLive && nowMs >= board.RequestAtMs)
            {
                board.RequestAtMs = nowMs + RequestEveryMs;
                Send(watch);
            }
        }
    }

    internal void Close(Leaderboard board)
    {
        if (_slots[board.Watch.Slot] != board)
            return;
        _slots[board.Watch.Slot] = null;
        Send(new LeaderboardWatch { Slot = board.Watch.Slot });
    }

    private void Send(LeaderboardWatch watch) =>
        core.Call(new ReducerCall(LeaderboardViews.ReducerName, watch.ToArray()), _nowMs);
}
