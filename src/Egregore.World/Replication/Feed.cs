using System.Runtime.InteropServices;
using Egregore.Protocol;

namespace Egregore.World.Replication;

/// <summary>Tracks which viewers should hold which rows of one table, and in which version.</summary>
/// <remarks>
/// <para>
/// Viewers who may see the same rows form an <see cref="Audience"/>, whose rows are grouped into channels by their
/// <see cref="Place"/>. A <see cref="View"/> covers some channels. A changed row is encoded once, and then noted in
/// the views of its channels. Only rows in covered places are tracked, so unwatched parts of a world cost nothing.
/// </para>
/// <para>
/// Loads and visibility rules read the durable state of the tables. Otherwise a rule could reveal a row that the same
/// transaction has deleted, or act on a call that is then rolled back.
/// </para>
/// </remarks>
/// <param name="publisher">Its world's.</param>
/// <param name="table">A table that is not hidden.</param>
internal abstract class Feed(Publisher publisher, Table table)
{
    /// <summary>What reading a row or opening a channel costs a <see cref="RowBudget"/>.</summary>
    public const int BytesPerRead = 32;

    public Publisher Publisher => publisher;

    public TableDefinition Definition => table.Definition;

    /// <summary>Whether its clients need the time of a change.</summary>
    public bool IsTimed => Definition.SmoothFields.Count > 0 || (Definition.IsOnTimeline && publisher.HasMotion);

    /// <summary>False if no viewer is sent this table, as in a rollback room whose clients all simulate it.</summary>
    public bool IsWatched => Views.Count > 0;

    public RowEncoder Encoder => field ??= new RowEncoder(Definition);

    /// <summary>Advances with each step of the table's smoothed fields, in milliseconds.</summary>
    public long ClockMs { get; protected set; }

    protected bool IsLarge => table.Count >= UnsentBlocks.RowsMin;

    /// <summary>
    /// Whether it is large, and everybody gets all its rows. They then need no entries until they change.
    /// </summary>
    private bool IsLargeAndCommon =>
        Definition is { Range: 0, IsNearPlayer: false, FollowsPlayers: false, IsPrivate: false }
        && publisher.CanSlice
        && (IsLarge || HasUntouchedRows);

    protected abstract bool HasUntouchedRows { get; }

    protected List<View> Views { get; } = [];

    protected Dictionary<Observer, Audience> Audiences { get; } = [];

    /// <summary>The views that wait for channels to be filled.</summary>
    protected List<View> Waiting { get; } = [];

    /// <summary>Adds a durable change to the next flush.</summary>
    public abstract void Record(in RowChange change);

    /// <summary>Adds to the next flush how a deleted row was last committed.</summary>
    public abstract void RecordLastVersion(object row);

    /// <summary>The first phase of a flush: encodes the changed rows.</summary>
    /// <param name="changedTables">By ordinal, the tables that have changed.</param>
    /// <param name="smoothTimeMs">The server time of the newest change of a smoothed field.</param>
    /// <param name="nowMs">The world's time.</param>
    public abstract void Encode(bool[] changedTables, long smoothTimeMs, long nowMs);

    /// <summary>The last phase, after the views have moved: decides where each row is seen.</summary>
    public abstract void Distribute();

    /// <summary>What the game says about a row's importance; above 0.</summary>
    public abstract double PriorityOf(Entry entry);

    /// <summary>Whether a change affects only private fields.</summary>
    public abstract bool Conceals(in RowChange change);

    /// <summary>The row with this row's key in a view's audience; null if that has none.</summary>
    public Member? FindMember(View view, object row) =>
        Find(row) is { } entry ? view.Audience?.Members.GetValueOrDefault(entry) : null;

    /// <summary>The views that cover the row with this row's key.</summary>
    public IEnumerable<(View View, Member Member)> HoldersOf(object row)
    {
        foreach (var member in Find(row)?.Members ?? [])
        {
            foreach (var view in member.Channel.Views)
                yield return (view, member);
        }
    }

    public View Open(Viewer viewer)
    {
        var view = new View(viewer, this);
        Views.Add(view);
        if (Definition is { Range: 0, IsNearPlayer: false })
            view.Places.Add(default);
        if (Definition.FollowsPlayers)
            view.Places.Add(Place.Of(viewer.Player));
        if (IsLargeAndCommon)
        {
            OpenCommonAudience();
            view.SendInSlices();
        }

        SetAudience(view, ObserverOf(viewer.Player));
        // The cost must not depend on which hidden rows exist, or a player could search for them by its delay.
        viewer.LoadedBytes += Definition.HasRule ? table.Count * (long)BytesPerRead : 0;
        return view;
    }

    /// <summary>Loads the rows of a view again, if they depend on its player.</summary>
    public void OnSeatsChanged(View view)
    {
        if (view.Audience?.Observer is not { Player.IsNone: false } observer)
            return;
        SetAudience(view, null);
        SetAudience(view, observer);
    }

    public void Close(View view)
    {
        Views.Remove(view);
        view.Viewer.DueViews.Remove(view);
        view.IsDue = true;
        // The slices would have paid for these rows.
        if (view.UnsentBlocks is not null)
            view.Viewer.Budget?.Loads.Charge((int)Math.Min(view.FilledRows * BytesPerRead, int.MaxValue));
        SetAudience(view, null);
        if (!IsWatched)
            OnUnwatched();
    }

    /// <summary>Moves a view of a table with cells.</summary>
    /// <param name="view">The view.</param>
    /// <param name="seats">The viewer's viewpoints.</param>
    /// <param name="mayLoad">If false, it only loses cells.</param>
    public void Follow(View view, ReadOnlySpan<Viewpoint?> seats, bool mayLoad)
    {
        for (var seat = 0; seat < seats.Length; seat++)
        {
            // A player who is nowhere keeps its last view. A further seat may have left.
            if (seat == 0 && seats[seat] is null)
                continue;
            for (var level = 0; level < view.Cells.Levels; level++)
            {
                var next = seats[seat]?.NextWindow(Definition, level, view.Cells[seat, level], mayLoad);
                MoveWindow(view, seat, level, next ?? CellRange.None);
            }
        }
    }

    /// <summary>Moves a view of a table whose rows follow players.</summary>
    public void Follow(View view, List<PeerId> neighbours, bool mayLoad)
    {
        var wanted = publisher.Places;
        wanted.Clear();
        wanted.Add(Place.Of(view.Viewer.Player));
        foreach (var player in neighbours)
            wanted.Add(Place.Of(player));
        // A hash set may lose items while it is enumerated.
        foreach (var place in view.Places)
        {
            if (place.IsPlayer && !wanted.Remove(place))
                Leave(view, place);
        }

        if (!mayLoad)
            return;
        foreach (var place in wanted)
            Enter(view, place);
    }

    /// <summary>The rows that a view's client holds or is about to get, without their private fields.</summary>
    public abstract IEnumerable<object> RowsOf(View view);

    /// <summary>The untouched row with a handle; null if there is none.</summary>
    public abstract RowVersion? UntouchedAt(int handle);

    /// <summary>Gives an audience without members the table's rows as untouched ones.</summary>
    protected abstract void AdoptRows(Audience audience);

    /// <summary>Without views, no changes are recorded, so whatever it knows of the rows would become stale.</summary>
    protected abstract void OnUnwatched();

    protected abstract Entry? Find(object row);

    protected abstract void Forget(Entry entry);

    /// <summary>The audience of a player; null if it sees nothing.</summary>
    protected abstract Observer? ObserverOf(PeerId player);

    /// <summary>The audience that has an observer, which may be a further seat of another player.</summary>
    protected Audience? FindAudience(Observer observer)
    {
        for (var number = 0; number < ProtocolLimits.SeatsMax; number++)
        {
            var owner = observer with { Player = observer.Player.LocalSeat(-number) };
            if (Audiences.TryGetValue(owner, out var audience) && audience.Observers.Contains(observer))
                return audience;
        }

        return null;
    }

    protected void SetAudience(View view, Observer? observer)
    {
        if (view.Audience?.Observer == observer)
            return;
        foreach (var place in view.Places)
            Unlisten(view, place);
        view.Audience?.Remove(view);
        if (view.Audience is { Views.Count: 0 } old)
            Audiences.Remove(old.Observer);
        var seats = observer is { Player.IsNone: false } ? view.Viewer.ShownSeats : [];
        view.Audience = observer is { } next
            ? CollectionsMarshal.GetValueRefOrAddDefault(Audiences, next, out _) ??= new Audience(next, seats)
            : null;
        view.Audience?.Add(view);
        foreach (var place in view.Places)
            Listen(view, place);
    }

    /// <summary>Puts a row into a channel, or takes it from its audience if the channel is null.</summary>
    protected void Move(Audience audience, Entry entry, Channel? to, long evaluation = 0)
    {
        if (!audience.Members.TryGetValue(entry, out var member))
        {
            if (to is null)
                return;
            member = audience.Add(entry);
        }

        var from = (Channel?)member.Channel;
        member.Evaluation = evaluation;
        if (from == to)
            return;
        if (from is not null)
        {
            from.Members.Remove(member);
            foreach (var view in from.Views.Except(to?.Views))
                view.Remove(member);
        }

        if (to is null)
        {
            audience.Remove(member);
            if (entry.Members.Remove(member) && entry.Members.Count == 0)
                Forget(entry);
            return;
        }

        (member.Channel = to).Members.Add(member);
        foreach (var view in to.Views.Except(from?.Views))
            view.Change(member, had: null, to.IsLoading);
    }

    /// <summary>The only audience of a public table. If it is new, its channel needs no filling.</summary>
    private void OpenCommonAudience()
    {
        if (Audiences.ContainsKey(default))
            return;
        var audience = Audiences[default] = new Audience(default, []);
        audience.Channels[default] = new Channel(audience, default) { IsLoading = false };
        AdoptRows(audience);
    }

    private void MoveWindow(View view, int seat, int level, CellRange to)
    {
        var from = view.Cells[seat, level];
        if (from == to)
            return;
        view.Cells[seat, level] = to;
        foreach (var cell in from.Except(to))
        {
            if (!view.Cells.Contains(cell, level))
                Leave(view, Place.Of(cell, level));
        }

        foreach (var cell in to.Except(from))
            Enter(view, Place.Of(cell, level));
        if (level > 0)
            return;
        view.Unsent |= SectionParts.Cells;
        // Only a client's steps need to know of an empty cell at once.
        if (table.IsReadBySteps || view.Viewer.IsReset)
            view.MarkDue();
    }

    private void Enter(View view, Place place)
    {
        if (view.Places.Add(place))
            Listen(view, place);
    }

    private void Leave(View view, Place place)
    {
        view.Places.Remove(place);
        Unlisten(view, place);
    }

    private void Listen(View view, Place place)
    {
        if (view.Audience is not { } audience)
            return;
        if (!audience.Channels.TryGetValue(place, out var channel))
            audience.Channels[place] = channel = new Channel(audience, place);
        channel.Views.Add(view);
        view.Viewer.LoadedBytes += BytesPerRead;
        if (channel.IsLoading)
        {
            if (view.Loading.Count == 0)
                Waiting.Add(view);
            view.Loading.Enqueue(channel);
        }

        foreach (var member in channel.Members)
        {
            if (view.UnsentBlocks is { HasBegun: false })
                break;
            view.Change(member, had: null, isLoad: true);
        }
    }

    private void Unlisten(View view, Place place)
    {
        if (view.Audience is not { } audience || audience.Channels[place] is not { } channel)
            return;
        channel.Views.Remove(view);
        foreach (var member in channel.Members)
        {
            view.Remove(member);
            if (channel.Views.Count == 0)
                Move(audience, member.Entry, to: null);
        }

        if (channel.Views.Count == 0)
            audience.Channels.Remove(place);
    }
}
