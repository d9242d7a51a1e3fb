using Egregore.Client;

namespace Egregore.Interop;

/// <summary>A client's leaderboards by serial number. The client allows eight at a time.</summary>
internal sealed class OpenLeaderboards(Session session)
{
    private readonly Dictionary<ulong, Leaderboard> _open = [];
    private ulong _last;

    public ulong Open(string name, int top, int around, string? per)
    {
        try
        {
            _open.Add(++_last, session.Sender.Leaderboard(name, top, around, per));
            return _last;
        }
        catch (InvalidOperationException e)
        {
            throw new EgregoreException(Status.Limit, e.Message);
        }
    }

    public CLeaderboard Read(ulong number)
    {
        var (board, arena) = (Find(number), session.Arena);
        return new()
        {
            Top = arena.List(board.Top, Write),
            Around = arena.List(board.Around, Write),
            Own = board.Own is { } own ? arena.Box(Write(arena, own)) : 0,
            Count = board.Count,
            IsLoaded = Marshalling.Write(board.IsLoaded),
        };
    }

    public void Close(ulong number)
    {
        Find(number).Dispose();
        _open.Remove(number);
    }

    private static CEntry Write(Arena arena, LeaderboardEntry entry) =>
        new()
        {
            Player = Marshalling.Write(entry.Player),
            Score = entry.Score,
            Name = arena.Text(entry.Name),
            Key = arena.Text(entry.Key),
            Rank = entry.Rank,
        };

    private Leaderboard Find(ulong number) =>
        _open.GetValueOrDefault(number) ?? throw new EgregoreException(Status.Handle, "This leaderboard is not open.");
}
