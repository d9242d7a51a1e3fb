using Egregore.Client;

namespace Egregore.Interop;

/// <summary>
/// The clients and their further seats by handle. A handle is a serial number, so a stale one is never found.
/// </summary>
internal static class Sessions
{
    private const int CountMax = 1_024;

    private static readonly Dictionary<ulong, (Session Session, LocalSeat? Seat)> Open = [];
    private static ulong _last;

    public static ulong Add(Func<(Session, LocalSeat?)> start)
    {
        lock (Open)
        {
            if (Open.Count == CountMax)
                throw new EgregoreException(Status.Limit, $"There are {CountMax} handles: call egregore_leave.");
            Open.Add(++_last, start());
            return _last;
        }
    }

    public static Session Find(ulong handle) => Entry(handle).Session;

    /// <summary>Null for a client's own handle.</summary>
    public static LocalSeat? SeatOf(ulong handle) => Entry(handle).Seat;

    /// <summary>Frees a seat, or a client with all its seats. The caller holds the session's lock.</summary>
    public static Status Leave(ulong handle)
    {
        var (session, seat) = Entry(handle);
        lock (Open)
        {
            foreach (var (other, entry) in Open)
            {
                if (other == handle || (seat is null && entry.Session == session))
                    Open.Remove(other);
            }
        }

        if (seat is null)
            session.Leave();
        else
            seat.Leave();
        return Status.Ok;
    }

    private static (Session Session, LocalSeat? Seat) Entry(ulong handle)
    {
        lock (Open)
        {
            return Open.TryGetValue(handle, out var entry)
                ? entry
                : throw new EgregoreException(Status.Handle, "This client or seat has left, or has never existed.");
        }
    }
}
