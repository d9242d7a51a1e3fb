using System.Runtime.InteropServices;
using Egregore.Protocol;

namespace Egregore.World.Replication;

/// <summary>The part of a <see cref="Feed"/> that reads the table's rows.</summary>
internal sealed class Feed<TRow, TKey>(Publisher publisher, Table<TRow, TKey> table) : Feed(publisher, table)
    where TRow : class, IFlatTable<TRow>
    where TKey : notnull
{
    // A longer step of the clock would say nothing about a row's speed.
    private const int StepMsMax = 1_000;

    // With unbounded weights, a row could wait for ever.
    private const double PriorityMin = 0.1;
    private const double PriorityMax = 10;

    // How often a visibility rule that reads positions runs again.
    private const int PositionsMs = 100;

    // Load shedding never delays a row within this distance of its viewer.
    private const int NearRaw = 8 * Position.RawPerUnit;

    // How many rows a flush tests for all joining viewers, and at least for each. A shown row costs more.
    private const int FillCostMax = 16_384;
    private const int FillCostMin = 256;
    private const int ShownCost = 4;

    private readonly TableDefinition<TRow, TKey> _type = table.Typed;

    // The changes since the last flush: each row before all of them, and after all of them.
    private readonly Dictionary<TKey, (TRow? Before, TRow? After)> _changes = [];
    private readonly Dictionary<TKey, Entry> _entries = [];
    private readonly HashSet<Entry> _moving = [];

    // The changed rows whose place or audience may be different now.
    private readonly List<(TKey Key, TRow? Row)> _displaced = [];
    private readonly Dictionary<TKey, TRow> _lastVersions = [];
    private readonly HashSet<Audience> _toEvaluate = [];
    private readonly List<Channel> _filled = [];

    // By ordinal: the tables that the rule has ever read.
    private readonly bool[] _ruleReads = new bool[table.Typed.HasRule ? table.Database.Tables.Length : 0];
    private readonly StepThrottle _throttle = new();
    private UntouchedRows<TRow, TKey>? _untouched;
    private long _evaluations;
    private long _evaluatedMs;
    private long _steppedMs;

    protected override bool HasUntouchedRows => _untouched is not null;

    public override void Record(in RowChange change)
    {
        if (!IsWatched)
            return;
        var key = _type.Key((TRow)(change.After ?? change.Before)!);
        ref var known = ref CollectionsMarshal.GetValueRefOrAddDefault(_changes, key, out var exists);
        known = (exists ? known.Before : (TRow?)change.Before, (TRow?)change.After);
    }

    // Under fog of war, a seat may have moved its row out of sight since the last flush.
    public override void RecordLastVersion(object row)
    {
        var isFogged = _type.IsFogged && table.SeatOf(row) is not null;
        if (IsWatched && IsTimed && !isFogged)
            _lastVersions[_type.Key((TRow)row)] = (TRow)row;
    }

    public override void Encode(bool[] changedTables, long smoothTimeMs, long nowMs)
    {
        var stepMs = _changes.Count > 0 && Encoder.Layout.SmoothCount > 0 ? Step(smoothTimeMs) : 0;
        foreach (var (key, (before, after)) in _changes)
        {
            if (Touch(key) is { } entry && after is not null)
                Update(entry, after, stepMs);
            if (before is null || after is null || IsDisplaced(before, after))
                _displaced.Add((key, after));
        }

        if (stepMs > 0)
        {
            // Clients would move these rows on.
            foreach (var entry in _moving)
            {
                if (!_changes.ContainsKey(_type.Key((TRow)entry.Row)))
                    Update(entry, (TRow)entry.Row, stepMs);
            }

            foreach (var view in Views)
            {
                if (view.MovingCount > 0)
                    view.MarkDue();
            }
        }

        var isStale = _type.Rule is { ReadsPositions: true } && nowMs - _evaluatedMs >= PositionsMs;
        for (var i = 0; i < _ruleReads.Length; i++)
            isStale |= _ruleReads[i] && changedTables[i];
        _changes.Clear();
        if (!isStale || !IsWatched)
            return;
        _evaluatedMs = nowMs;
        for (var i = 0; _type.Rule!.IsByTeam && i < Views.Count; i++)
            SetAudience(Views[i], ObserverOf(Views[i].Viewer.Player));
        _toEvaluate.UnionWith(Audiences.Values);
    }

    public override void Distribute()
    {
        foreach (var (key, row) in _displaced)
        {
            if (row is null && _lastVersions.TryGetValue(key, out var last))
                ShowLastVersion(last);
            Assign(key, row);
        }

        foreach (var view in Waiting)
            FillFor(view, Math.Max(FillCostMin, FillCostMax / Waiting.Count));
        Waiting.RemoveAll(static view => view.Loading.Count == 0);
        foreach (var audience in _toEvaluate)
            Evaluate(audience);
        _filled.ForEach(static channel => channel.IsLoading = false);
        _filled.Clear();
        _displaced.Clear();
        _lastVersions.Clear();
        _toEvaluate.Clear();
    }

    public override double PriorityOf(Entry entry)
    {
        var weight = _type.PriorityOf is null ? 1 : Run((TRow)entry.Row, static (feed, row) => feed.MeterPriority(row));
        return weight > PriorityMin ? Math.Min(weight, PriorityMax) : PriorityMin;
    }

    public override bool Conceals(in RowChange change) =>
        change is { Before: TRow before, After: TRow after }
        && !before.Equals(after)
        && _type.ForClients(before).Equals(_type.ForClients(after));

    public override IEnumerable<object> RowsOf(View view) =>
        view.Audience is not { } audience
            ? []
            : table
                .Rows.Where(row =>
                    Find(row) is { } entry
                        ? audience.Members.GetValueOrDefault(entry)?.Channel.Views.Contains(view) == true
                        : _untouched?.Contains(_type.Key(row)) == true
                )
                .Select(_type.ForClients);

    public override RowVersion? UntouchedAt(int handle) =>
        _untouched?.At(handle) is { } row ? Encode(row, null, NewMotion(), 0) : null;

    protected override void AdoptRows(Audience audience)
    {
        Publisher.ShowDurableState();
        _untouched = new(table);
        audience.Reserve(table.Count);
    }

    protected override void OnUnwatched()
    {
        _untouched = null;
        _changes.Clear();
        _lastVersions.Clear();
    }

    protected override Entry? Find(object row) => _entries.GetValueOrDefault(_type.Key((TRow)row));

    protected override void Forget(Entry entry)
    {
        _entries.Remove(_type.Key((TRow)entry.Row));
        _moving.Remove(entry);
    }

    protected override Observer? ObserverOf(PeerId player) =>
        !_type.IsPrivate ? default(Observer)
        : _type.Rule is not { IsByTeam: true } ? new Observer(player, 0)
        : Run(player, static (feed, player) => feed.Table.ObserverOf(player, feed._throttle));

    private Table<TRow, TKey> Table => table;

    /// <summary>A row's entry, if it has one. An untouched row gets one, with the version that viewers hold.</summary>
    private Entry? Touch(TKey key)
    {
        if (_entries.TryGetValue(key, out var entry) || _untouched?.Take(key) is not var (handle, row))
            return entry;
        var (audience, motion) = (Audiences[default], NewMotion());
        _entries.Add(key, entry = new Entry(row, Encode(row, null, motion, 0), motion));
        var member = audience.Add(entry, handle);
        (member.Channel = audience.Channels[default]).Members.Add(member);
        return entry;
    }

    /// <summary>
    /// Advances the clock if this flush has a step of the loop that moves the rows, and not just a call that has moved
    /// a few. Returns by how much.
    /// </summary>
    private long Step(long smoothTimeMs)
    {
        var moved = 0;
        foreach (var (before, after) in _changes.Values)
            moved += before is not null && after is not null && _type.DiffersSmoothly(before, after) ? 1 : 0;
        var stepMs = Math.Min(smoothTimeMs - _steppedMs, StepMsMax);
        if (moved == 0 || stepMs <= 0 || (2 * moved < _moving.Count && stepMs < StepMsMax))
            return 0;
        (_steppedMs, ClockMs) = (smoothTimeMs, ClockMs + stepMs);
        return stepMs;
    }

    private RowVersion Encode(TRow row, RowVersion? last, double[] motion, long stepMs)
    {
        var isExact = _type.Coarse.IsExact(row);
        row = _type.ForClients(row);
        table.Database.Scratch.Clear();
        var bytes = table.Database.Scratch.GetSpan(row.SizeMax);
        return Encoder.Encode(bytes[..row.Write(bytes)], isExact, last, motion, ClockMs, stepMs);
    }

    private void Update(Entry entry, TRow row, long stepMs)
    {
        var had = entry.Version;
        (entry.Row, entry.Version) = (row, Encode(row, had, entry.Motion, stepMs));
        if (entry.Version == had)
            return;
        if (entry.Version.IsMoving != had.IsMoving)
            _ = had.IsMoving ? _moving.Remove(entry) : _moving.Add(entry);
        var at = Publisher.DistantRowsMs > 0 ? PositionOf(row) : null;
        foreach (var member in entry.Members)
        {
            foreach (var view in member.Channel.Views)
            {
                var isDistant = at is { } far && view.Viewer.Viewpoints.AreFarFrom(far, NearRaw);
                view.Change(member, had, isDistant: isDistant);
            }
        }
    }

    private Position? PositionOf(TRow row) =>
        table.NearPlayerOf(row) is { } player ? Publisher.ViewpointOf(player)
        : _type.Range > 0 ? _type.PositionOf?.Invoke(row)
        : null;

    private bool IsDisplaced(TRow before, TRow after) =>
        PlaceOf(before) != PlaceOf(after)
        || _type.OwnerOf?.Invoke(before) != _type.OwnerOf?.Invoke(after)
        || (_type.Rule is { Test: not null } rule && rule.InputsDiffer?.Invoke(before, after) != false);

    private Place PlaceOf(TRow row) =>
        table.NearPlayerOf(row) is { } player ? Place.Of(player)
        : _type.Range > 0 ? CellOf(row)
        : default;

    private Place CellOf(TRow row)
    {
        var level = table.Radii?.LevelOf(row) ?? 0;
        return Place.Of(LooseGrid.CellOn(level, _type.CellOf!(row)), level);
    }

    /// <summary>Decides which audiences see a changed row, and where. The row is null if it was deleted.</summary>
    private void Assign(TKey key, TRow? row)
    {
        var entry = Touch(key);
        var place = row is null ? default : PlaceOf(row);
        if (row is not null && _type.Rule is not null)
        {
            foreach (var audience in Audiences.Values)
            {
                if (!_toEvaluate.Contains(audience))
                    Show(audience, row, ChannelFor(audience, row, place), evaluation: 0);
            }

            return;
        }

        var observer = row is null ? (Observer?)null : new Observer(_type.OwnerOf?.Invoke(row) ?? default, 0);
        var target = observer is { } some && (!_type.IsPrivate || !some.Player.IsNone) ? FindAudience(some) : null;
        for (var i = (entry?.Members.Count ?? 0) - 1; i >= 0; i--)
        {
            if (entry!.Members[i].Channel.Audience is var audience && audience != target)
                Move(audience, entry, to: null);
        }

        if (target is not null)
            Show(target, row!, target.Channels.GetValueOrDefault(place), evaluation: 0);
    }

    /// <summary>Lets the viewers who may see a deleted row where it ended draw it up to there.</summary>
    private void ShowLastVersion(TRow row)
    {
        RowVersion? version = null;
        if (_type.Rule is not null)
        {
            foreach (var audience in Audiences.Values)
                ShowLastVersion(row, audience, ref version);
        }
        else if (FindAudience(new Observer(_type.OwnerOf?.Invoke(row) ?? default, 0)) is { } audience)
        {
            ShowLastVersion(row, audience, ref version);
        }
    }

    private void ShowLastVersion(TRow row, Audience audience, ref RowVersion? version)
    {
        if (!audience.Channels.TryGetValue(PlaceOf(row), out var channel) || channel.IsLoading)
            return;
        var member = Find(row) is { } entry ? audience.Members.GetValueOrDefault(entry) : null;
        // The rule reads the tables as they are now, so it must not reveal a row by what has changed since its end.
        var isRuleStale = member is null && _toEvaluate.Contains(audience);
        var isNews = member is null || _type.SmoothFields.Count > 0;
        if (!isNews || isRuleStale || !Sees(audience, row))
            return;
        version ??= Encode(row, last: null, NewMotion(), stepMs: 0);
        foreach (var view in channel.Views)
            view.AddLastVersion(member, version);
    }

    private double[] NewMotion() => Encoder.Layout.SmoothCount == 0 ? [] : new double[2 * Encoder.Layout.SmoothCount];

    /// <summary>The channel in which an audience sees a row; null if it does not.</summary>
    private Channel? ChannelFor(Audience audience, TRow row, Place place)
    {
        if (!audience.Channels.TryGetValue(place, out var channel))
            return null;
        if (_type.Rule?.Select is null)
            return Sees(audience, row) ? channel : null;
        // Such a rule has no answer for one row.
        _toEvaluate.Add(audience);
        return Find(row) is { } entry && audience.Members.ContainsKey(entry) ? channel : null;
    }

    private bool Sees(Audience audience, TRow row)
    {
        foreach (var observer in audience.Observers)
        {
            if (Sees(observer, row))
                return true;
        }

        return false;
    }

    private IEnumerable<TRow> RowsOwnedBy(Audience audience) =>
        audience.Observers.SelectMany(observer => table.RowsOwnedBy(observer.Player));

    private bool Sees(Observer observer, TRow row) =>
        !_type.IsPrivate
        || (_type.OwnerOf?.Invoke(row) == observer.Player)
        || (
            _type.Rule?.Test is not null
            && Run((observer, row), static (feed, on) => feed.Table.Test(on.observer, on.row, feed._throttle))
        );

    private void Show(Audience audience, TRow row, Channel? channel, long evaluation)
    {
        var key = _type.Key(row);
        if (!_entries.TryGetValue(key, out var entry) && channel is not null)
        {
            var motion = NewMotion();
            _entries.Add(key, entry = new Entry(row, Encode(row, null, motion, 0), motion));
        }

        if (entry is not null)
            Move(audience, entry, channel, evaluation);
    }

    /// <summary>
    /// Fills the channels that a view waits for. If its viewer is joining, a large table gets only a budget.
    /// </summary>
    private void FillFor(View view, int budget)
    {
        for (; view.Loading.TryPeek(out var channel); view.Loading.Dequeue())
        {
            if (channel.IsFilled || !channel.Views.Contains(view))
                continue;
            if (_type.Rule?.Select is not null || _toEvaluate.Contains(channel.Audience))
            {
                _toEvaluate.Add(channel.Audience);
            }
            else if (!IsLarge || !view.MayWait)
            {
                Fill(channel, evaluation: 0);
            }
            else if (!FillSome(view, channel, ref budget))
            {
                view.SendInSlices();
                return;
            }

            (channel.IsFilled, channel.Unfilled) = (true, null);
            _filled.Add(channel);
        }
    }

    /// <summary>
    /// Goes on filling a channel, and returns whether it is done. Rows that enter it meanwhile are added as changes.
    /// </summary>
    private bool FillSome(View view, Channel channel, ref int budget)
    {
        Publisher.ShowDurableState();
        var rest = channel.Unfilled ??= Capture(RowsIn(channel)).GetEnumerator();
        for (; budget > 0; budget--)
        {
            if (!rest.MoveNext())
                return true;
            var row = table.Rows.Find(_type.Key((TRow)rest.Current));
            if (row is null || PlaceOf(row) != channel.Place || !Sees(channel.Audience, row))
                continue;
            Show(channel.Audience, row, channel, evaluation: 0);
            view.FilledRows++;
            budget -= ShownCost;
        }

        return false;

        static IEnumerable<TRow> Capture(IEnumerable<TRow> rows) =>
            rows is OrderedMap<TKey, TRow> map ? map.Runs().SelectMany(static run => run) : rows.ToArray();
    }

    /// <summary>
    /// Adds the visible rows of a place to its channel, without a rule that selects all rows at once.
    /// </summary>
    private void Fill(Channel channel, long evaluation)
    {
        Publisher.ShowDurableState();
        foreach (var row in RowsIn(channel))
        {
            if ((!_type.FollowsPlayers || PlaceOf(row) == channel.Place) && Sees(channel.Audience, row))
                Show(channel.Audience, row, channel, evaluation);
        }
    }

    /// <summary>The rows that a channel may show.</summary>
    private IEnumerable<TRow> RowsIn(Channel channel)
    {
        var rows =
            channel.Place.IsPlayer ? (_type.IsNearPlayer ? table.RowsNear(channel.Place.Player) : [])
            : _type.Range > 0 ? (table.Radii?[channel.Place.Level] ?? table.Cells!).Rows(channel.Place.Cell)
            : _type.Rule is null && _type.IsPrivate ? RowsOwnedBy(channel.Audience)
            : table.Rows;
        return _type.IsFogged && channel.Place.IsPlayer
            ? rows.Concat(table.RowsOfSeat(channel.Place.Player).Cast<TRow>())
            : rows;
    }

    /// <summary>Runs the rule for all rows in an audience's places.</summary>
    private void Evaluate(Audience audience)
    {
        var evaluation = ++_evaluations;
        if (_type.Rule!.Select is null)
        {
            foreach (var channel in audience.Channels.Values)
                Fill(channel, evaluation);
        }
        else if (audience.Channels.Count > 0)
        {
            foreach (var observer in audience.Observers)
            {
                var rows = Run(observer, static (feed, observer) => feed.Table.Select(observer, feed._throttle));
                if (_type.OwnerOf is not null)
                    (rows ??= []).AddRange(table.RowsOwnedBy(observer.Player));
                foreach (var row in rows ?? [])
                    Show(audience, row, audience.Channels.GetValueOrDefault(PlaceOf(row)), evaluation);
            }
        }

        // A dictionary may lose items while it is enumerated.
        foreach (var (entry, member) in audience.Members)
        {
            if (member.Evaluation != evaluation)
                Move(audience, entry, to: null);
        }
    }

    private double MeterPriority(TRow row)
    {
        using var scope = table.Database.Meter.BeginShort(_throttle);
        return _type.PriorityOf!(row);
    }

    /// <summary>Runs the game's code. A bug in it must neither stop the world nor reveal a row.</summary>
    private TResult? Run<TArgument, TResult>(TArgument argument, Func<Feed<TRow, TKey>, TArgument, TResult> code)
    {
        Publisher.ShowDurableState();
        table.Database.RuleReads = _ruleReads.Length > 0 ? _ruleReads : null;
        try
        {
            return code(this, argument);
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            Publisher.Output.VisibilityFailed(_type.Name, exception);
            return default;
        }
        finally
        {
            table.Database.RuleReads = null;
        }
    }
}
