namespace Egregore.Interop;

/// <summary>The clients by handle. A handle is a serial number, so a stale or invalid one is never found.</summary>
internal static class Sessions
{
    private const int CountMax = 1_024;

    private static readonly Dictionary<ulong, Session> Open = [];
    private static ulong _last;

    public static ulong Add(Func<Session> start)
    {
        lock (Open)
        {
            if (Open.Count == CountMax)
                throw new EgregoreException(Status.Limit, $"There are {CountMax} clients: call egregore_leave.");
            Open.Add(++_last, start());
            return _last;
        }
    }

    public static Session Find(ulong client)
    {
        lock (Open)
        {
            return Open.GetValueOrDefault(client)
                ?? throw new EgregoreException(Status.Handle, "This client has left, or has never existed.");
        }
    }

    public static void Remove(ulong client)
    {
        lock (Open)
            Open.Remove(client);
    }
}
