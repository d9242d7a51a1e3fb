using Egregore.Protocol;

namespace Egregore.Interop;

/// <summary>Copies a table's rows to C.</summary>
internal interface ITableBinding
{
    CList Rows(Session session, nuint rowSize);

    CList SmoothedRows(Session session, nuint rowSize);

    /// <summary>0 if there is no such row.</summary>
    nint Find(Session session, nint key, nuint keySize, nuint rowSize);

    /// <summary>Posts each existing row as an insert, and then each change.</summary>
    void Watch(Session session, int index);
}

internal sealed class TableBinding<TRow, TKey, TNativeRow, TNativeKey>(
    Func<Arena, TRow, TNativeRow> write,
    Func<TNativeKey, TKey> readKey
) : ITableBinding
    where TRow : class, IFlatTable<TRow>
    where TKey : notnull
    where TNativeRow : unmanaged
    where TNativeKey : unmanaged
{
    public CList Rows(Session session, nuint rowSize)
    {
        Boundary.CheckSize<TNativeRow>(rowSize, "row");
        var table = session.Client.Table<TRow, TKey>();
        var list = session.Arena.Allocate<TNativeRow>(table.Count);
        var items = list.AsSpan<TNativeRow>();
        var i = 0;
        foreach (var row in table.Rows)
            items[i++] = write(session.Arena, row);
        return list;
    }

    public CList SmoothedRows(Session session, nuint rowSize)
    {
        Boundary.CheckSize<TNativeRow>(rowSize, "row");
        return session.Arena.List(session.Client.Smoothed<TRow, TKey>(), write);
    }

    public nint Find(Session session, nint key, nuint keySize, nuint rowSize)
    {
        Boundary.CheckSize<TNativeRow>(rowSize, "row");
        var wanted = readKey(Boundary.At<TNativeKey>(key, keySize, "key"));
        return Box(session.Arena, session.Client.Table<TRow, TKey>().Find(wanted));
    }

    public void Watch(Session session, int index)
    {
        foreach (var row in session.Client.Table<TRow, TKey>().Rows)
            Post(null, row);
        session.Client.Timeline.Table<TRow, TKey>().Changed += Post;

        void Post(TRow? before, TRow? after) => session.Post(MessageKind.Row, "", () => new()
                {
                    Index = index,
                    Before = Box(session.Arena, before),
                    Value = Box(session.Arena, after),
                });
    }

    private nint Box(Arena arena, TRow? row) => row is null ? 0 : arena.Box(write(arena, row));
}
