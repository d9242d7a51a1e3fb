using System.ComponentModel;
using System.Runtime.CompilerServices;
using Egregore.Protocol;

namespace Egregore.World;

/// <summary>
/// A table's registration: rows of <typeparamref name="TRow"/> by a primary key. Add to it only inside
/// the game's <c>Register</c>.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class TableDefinition<TRow, TKey> : TableDefinition
    where TRow : class, IFlatTable<TRow>
    where TKey : notnull
{
    private readonly List<string> _indexNames = [];
    private readonly List<Func<TableIndex<TRow, TKey>>> _indexes = [];
    private Func<TRow, TRow, bool>? _differs;
    private bool _hasPlayerIndex;

    internal TableDefinition(string name, int ordinal, Func<TRow, TKey> key, KeyCodec<TKey> codec)
        : base(name, ordinal, TRow.Schema)
    {
        Key = key;
        Codec = codec;
    }

    /// <summary>A row's primary key.</summary>
    public Func<TRow, TKey> Key { get; }

    /// <summary>How a key is written as bytes.</summary>
    public KeyCodec<TKey> Codec { get; }

    /// <inheritdoc/>
    public override bool HasCells => CellOf is not null;

    /// <inheritdoc/>
    public override IReadOnlyList<string> IndexNames => _indexNames;

    /// <summary>
    /// Takes an earlier row, a later row, a fraction from 0 to 1 and the current row. Returns the current row with the
    /// smoothed fields that lie between the first two. Null if the table has no such fields.
    /// </summary>
    public Func<TRow, TRow, double, TRow, TRow>? Blend { get; private set; }

    internal override bool HasPositions => PositionOf is not null;

    internal override Type RowType => typeof(TRow);

    internal override string KeyType => Codec.Name;

    internal override bool HasRadius => RadiusOf is not null;

    /// <summary>The area-of-interest cell of a row, or null.</summary>
    internal Func<TRow, Cell>? CellOf { get; private set; }

    /// <summary>The position from which <see cref="CellOf"/> derives the cell; null if rows name their cell.</summary>
    internal Func<TRow, Position>? PositionOf { get; private set; }

    /// <summary>A row's radius in units, 0 or more; null if rows are points.</summary>
    internal Func<TRow, double>? RadiusOf { get; private set; }

    internal Func<TRow, PeerId>? OwnerOf { get; private set; }

    internal Func<TRow, PeerId>? NearPlayerOf { get; private set; }

    internal Func<TRow, double>? PriorityOf { get; private set; }

    /// <summary>Returns a row without its private fields.</summary>
    internal Func<TRow, TRow> ForClients { get; private set; } = static row => row;

    internal RowRule<TRow>? Rule { get; private set; }

    internal override bool HasRule => Rule is not null;

    internal override bool HasOwner => OwnerOf is not null;

    internal override bool HasTeamRule => Rule is { IsByTeam: true };

    internal Func<TRow, long, TRow>? WithKey { get; private set; }

    internal Func<TRow, PeerId>? SpawnerOf { get; private set; }

    internal override Mirroring Mirroring =>
        !IsShared || IsSystem || IsUnmirrored ? Mirroring.None
        : Scope == Scope.Account || OwnerOf is not null ? Mirroring.Players
        : IsHidden ? Mirroring.None
        : Rankings.Count == 0 ? Mirroring.All
        : _hasPlayerIndex || typeof(TKey) == typeof(PeerId) ? Mirroring.Players
        : Mirroring.None;

    /// <summary>Whether indexing, comparing or encoding a row runs the game's own code.</summary>
    internal bool HasCustomCode { get; private set; }

    /// <summary>
    /// Declares that indexing, comparing or encoding a row runs the game's own code, such as a computed property, which
    /// then gets a budget for each row. Call it before <see cref="Index"/>, <c>Cell</c> and <see cref="Radius"/>.
    /// </summary>
    public TableDefinition<TRow, TKey> WithCustomCode()
    {
        Open();
        HasCustomCode = true;
        return this;
    }

    /// <summary>
    /// Adds a secondary index (not unique): <c>ctx.Db.Table(items).Where("owner", id)</c>.
    /// </summary>
    /// <param name="name">The index's name, unique in the table.</param>
    /// <param name="selector">The indexed value; a pure function of the row.</param>
    /// <param name="codec">How the value is written as bytes; needed for types that <see cref="KeyCodec.For{TKey}"/>
    /// does not know.</param>
    /// <param name="source">Supplied by the compiler.</param>
    public TableDefinition<TRow, TKey> Index<TIndex>(
        string name,
        Func<TRow, TIndex> selector,
        KeyCodec<TIndex>? codec = null,
        [CallerArgumentExpression(nameof(selector))] string source = ""
    )
        where TIndex : notnull
    {
        EngineNames.Check(name, "index");
        Open();
        if (_indexNames.Contains(name))
        {
            throw new ArgumentException($"Table {Name} has two indexes named {name}.", nameof(name));
        }
        var keyCodec = codec ?? KeyCodec.For<TIndex>();
        _indexNames.Add(name);
        Selectors += $"index {source};";
        _hasPlayerIndex |= typeof(TIndex) == typeof(PeerId);
        _indexes.Add(() => new TableIndex<TRow, TKey, TIndex>(name, Metered(selector), keyCodec, Codec));
        return this;
    }

    /// <summary>Gives each row an area-of-interest cell; a pure function of the row.</summary>
    public TableDefinition<TRow, TKey> Cell(
        Func<TRow, Cell> selector,
        [CallerArgumentExpression(nameof(selector))] string source = ""
    )
    {
        Open();
        Selectors += $"cell {source};";
        CellOf = Metered(selector);
        return this;
    }

    /// <summary>Gives each row a position, and so a cell. It is a pure function of the row.</summary>
    public TableDefinition<TRow, TKey> Cell(
        Func<TRow, Position> selector,
        [CallerArgumentExpression(nameof(selector))] string source = ""
    )
    {
        PositionOf = Metered(selector);
        return Cell(row => Egregore.Cell.Of(selector(row), IsFlat), source);
    }

    /// <summary>Gives each row a radius around its position, in units.</summary>
    /// <param name="selector">A pure function of the row. NaN and negative values count as 0.</param>
    public TableDefinition<TRow, TKey> Radius(Func<TRow, double> selector)
    {
        Open();
        var metered = Metered(selector);
        RadiusOf = row => metered(row) is > 0 and var radius ? radius : 0;
        return this;
    }

    /// <summary>
    /// Gives each row an owner, who always sees it. Other peers see it only if <see cref="VisibleTo"/> allows that.
    /// </summary>
    /// <param name="selector">A pure function of the row. It returns the default value for a row without owner.</param>
    /// <param name="source">Supplied by the compiler.</param>
    public TableDefinition<TRow, TKey> OwnedBy(
        Func<TRow, PeerId> selector,
        [CallerArgumentExpression(nameof(selector))] string source = ""
    )
    {
        Open();
        Selectors += $"owner {source};";
        IsPrivate = true;
        OwnerOf = selector;
        return this;
    }

    /// <summary>Like <see cref="OwnedBy"/>, for a table whose key is the owner. It needs no index of owners.</summary>
    /// <exception cref="InvalidOperationException">The key is not a <see cref="PeerId"/>.</exception>
    public TableDefinition<TRow, TKey> OwnedByKey() =>
        OwnedBy(Key as Func<TRow, PeerId> ?? throw new InvalidOperationException($"{Name} needs a PeerId key."), "key");

    /// <summary>
    /// Row-level visibility: a viewer who does not own a row receives it only while <paramref name="rule"/> holds. A
    /// row that becomes visible is sent as an upsert, one that becomes invisible as a delete.
    /// </summary>
    /// <param name="rule">Depends only on the viewer, the row and the tables, and cannot write. It runs again for all
    /// rows in range when a table that it has read changes. If it throws, the row is hidden.</param>
    /// <param name="isByTeam">Whether it runs once for each team, and not for each player.</param>
    /// <param name="readsPositions">Whether it reads players' positions or the time. It then runs every 100 ms.</param>
    /// <param name="inputsDiffer">Whether two versions of a row differ in a field that the rule reads.</param>
    public TableDefinition<TRow, TKey> VisibleTo(
        Func<Observer, TRow, Database, bool> rule,
        bool isByTeam = false,
        bool readsPositions = false,
        Func<TRow, TRow, bool>? inputsDiffer = null
    )
    {
        Open();
        IsPrivate = true;
        Rule = new(isByTeam, readsPositions) { Test = rule, InputsDiffer = inputsDiffer };
        return this;
    }

    /// <summary>Like <see cref="VisibleTo"/>, with a rule that returns all visible rows at once.</summary>
    public TableDefinition<TRow, TKey> VisibleRows(
        Func<Observer, IEnumerable<TRow>> rule,
        bool isByTeam = false,
        bool readsPositions = false
    )
    {
        Open();
        IsPrivate = true;
        Rule = new(isByTeam, readsPositions) { Select = rule };
        return this;
    }

    /// <summary>Sets <see cref="TableDefinition.Range"/>, 1 to 256 units.</summary>
    public TableDefinition<TRow, TKey> WithinRange(int units)
    {
        Open();
        Range = units is >= 1 and <= WorldLimits.RangeMax
            ? units
            : throw new ArgumentException($"The Range of {Name} is {units}; it must be 1 to {WorldLimits.RangeMax}.");
        return this;
    }

    /// <summary>Bounds an encoded row, to at most 1 MiB.</summary>
    public TableDefinition<TRow, TKey> WithBytesMax(int bytes)
    {
        Open();
        BytesMax = WorldLimits.CheckBytesMax(bytes, Name);
        return this;
    }

    /// <summary>Sends each row only to a player that it names, and to that player's viewers.</summary>
    /// <param name="selector">A pure function of the row; null if the key is the player.</param>
    public TableDefinition<TRow, TKey> NearPlayer(Func<TRow, PeerId>? selector = null)
    {
        Open();
        (IsNearPlayer, NearPlayerOf) = (true, selector ?? (Func<TRow, PeerId>)(object)Key);
        return this;
    }

    /// <summary>
    /// Sets the weight with which each row competes for a client's budget; a pure function of the row.
    /// </summary>
    public TableDefinition<TRow, TKey> Priority(Func<TRow, double> selector)
    {
        Open();
        HasPriority = true;
        PriorityOf = selector;
        return this;
    }

    /// <summary>
    /// Makes all changes of a transaction arrive together, even for a client that is over its budget.
    /// </summary>
    public TableDefinition<TRow, TKey> Atomic()
    {
        Open();
        IsAtomic = true;
        return this;
    }

    /// <summary>Sends updates of its rows as datagrams, so that a lost packet delays no later ones.</summary>
    public TableDefinition<TRow, TKey> Fast()
    {
        Open();
        IsDeclaredFast = true;
        return this;
    }

    /// <summary>Sends a field rounded to multiples of a step.</summary>
    /// <param name="field">Its name in the schema.</param>
    /// <param name="step">Above 0; in units for a position.</param>
    public TableDefinition<TRow, TKey> Precision(string field, double step)
    {
        Open();
        Precisions[field] = step;
        return this;
    }

    /// <summary>Sends less of a managed field while its module moves it. All names are the schema's.</summary>
    /// <param name="field">The field.</param>
    /// <param name="isExact">Whether clients get all of a row's field. Otherwise its rotations are rounded.</param>
    /// <param name="omitted">The members that are 0 on clients unless the field is exact.</param>
    /// <param name="time">The <c>long</c> member with the server time of the last move, in milliseconds.</param>
    public void SendCoarsely(string field, Func<TRow, bool> isExact, string[] omitted, string time)
    {
        Open();
        var paths = Array.ConvertAll(omitted, member => $"{field}.{member}");
        Coarse = new CoarseField(field, row => isExact((TRow)row), paths, $"{field}.{time}");
    }

    /// <summary>Keeps some fields on the server.</summary>
    /// <param name="fields">Their names in the schema.</param>
    /// <param name="clear">Copies a row, with the default values in those fields.</param>
    public TableDefinition<TRow, TKey> PrivateFields(string[] fields, Func<TRow, TRow> clear)
    {
        Open();
        PrivateFieldNames = fields;
        ForClients = clear;
        return this;
    }

    /// <summary>Confirms that peers may see the values that these fields had while they were private.</summary>
    public TableDefinition<TRow, TKey> FormerlyPrivateFields(string[] fields)
    {
        Open();
        DeclaredPublicFields = fields;
        return this;
    }

    /// <summary>Puts a player's rows into its export whole, even what the game hides.</summary>
    public TableDefinition<TRow, TKey> Exported()
    {
        Open();
        IsExported = true;
        return this;
    }

    /// <summary>Keeps all rows on the server: no peer is sent any.</summary>
    public TableDefinition<TRow, TKey> Hidden()
    {
        Open();
        IsPrivate = IsHidden = true;
        return this;
    }

    /// <summary>
    /// Confirms that peers may see rows that were stored while the table was hidden or private. Without it, such a
    /// world refuses to open.
    /// </summary>
    public TableDefinition<TRow, TKey> WasPrivate()
    {
        Open();
        IsDeclaredPublic = true;
        return this;
    }

    /// <summary>Takes over the stored rows of the table that had one of these names.</summary>
    public TableDefinition<TRow, TKey> RenamedFrom(params string[] names)
    {
        Open();
        EarlierNames = names;
        return this;
    }

    /// <summary>Sets the version of its rows, which is 1 by default.</summary>
    public TableDefinition<TRow, TKey> AtVersion(int version)
    {
        Open();
        Version = version;
        return this;
    }

    /// <summary>Registers the conversion of the stored rows of an earlier version.</summary>
    /// <typeparam name="TFields">Receives the stored fields whose names match its own fields.</typeparam>
    /// <param name="from">The earlier version.</param>
    /// <param name="method">The name of the game's method, for messages.</param>
    /// <param name="convert">A pure function that returns the new row, or null to delete it.</param>
    /// <param name="optional">The numbers of the fields that stored rows need not have.</param>
    public TableDefinition<TRow, TKey> Migration<TFields>(
        int from,
        string method,
        Func<TFields, TRow?> convert,
        params int[] optional
    )
        where TFields : class, IFlatTable<TFields>
    {
        Open();
        Migrations.Add(new(from, method, TFields.Schema, optional, Run));
        return this;

        object? Run(byte[] bytes) =>
            TFields.TryRead(bytes, out var fields) is var error and not VerifyError.None
                ? throw new InvalidDataException($"The stored fields do not fit its parameters ({error}).")
                : convert(fields!);
    }

    /// <summary>Makes <see cref="Table{TRow, TKey}.Insert"/> assign a key to rows whose key is 0.</summary>
    /// <param name="withKey">Copies a row, with a key that it derives from a number of 1 or more.</param>
    /// <param name="spawner">The player who has caused a row, if rows name one.</param>
    public TableDefinition<TRow, TKey> AutoKey(Func<TRow, long, TRow> withKey, Func<TRow, PeerId>? spawner = null)
    {
        Open();
        HasAutoKey = true;
        WithKey = withKey;
        SpawnerOf = spawner;
        return this;
    }

    /// <summary>Lets seats control the rows.</summary>
    /// <param name="seat">Selects a row's seat.</param>
    /// <param name="index">The name of the index of seats; null if the seat is the key.</param>
    /// <param name="step">Returns the row after one tick with an input. It is pure.</param>
    public TableDefinition<TRow, TKey> Controlled<TInput>(
        Func<TRow, PeerId> seat,
        string? index,
        Func<ReducerContext, TRow, TInput, TRow> step
    )
        where TInput : unmanaged
    {
        Open();
        Control = new RowControl<TRow, TKey, TInput>(this, seat, index, step);
        return this;
    }

    /// <summary>The same for a step that takes no input.</summary>
    public TableDefinition<TRow, TKey> Controlled(
        Func<TRow, PeerId> seat,
        string? index,
        Func<ReducerContext, TRow, TRow> step
    ) => Controlled<NoInput>(seat, index, (ctx, row, _) => step(ctx, row));

    /// <summary>Keeps the rows in memory only.</summary>
    public TableDefinition<TRow, TKey> NotDurable()
    {
        Open();
        IsDurable = false;
        return this;
    }

    /// <summary>Sets who shares the rows.</summary>
    public TableDefinition<TRow, TKey> Scoped(Scope scope)
    {
        Open();
        Scope = scope;
        IsDurable = scope == Scope.Room;
        IsDerived = scope != Scope.Room;
        return this;
    }

    /// <summary>Ranks the rows of a shared table by a field.</summary>
    /// <param name="name">The field's name in the schema.</param>
    /// <param name="score">A pure function of the row.</param>
    /// <param name="isAscending">Whether the lowest score is the best.</param>
    /// <param name="group">
    /// A pure function of the row, whose values each have their own ranking; null for a single ranking.
    /// </param>
    /// <param name="isPublic">Whether players may watch it, unless the table is hidden. Reducers always can.</param>
    /// <param name="groupSource">Supplied by the compiler.</param>
    public TableDefinition<TRow, TKey> Ranked(
        string name,
        Func<TRow, double> score,
        bool isAscending,
        Func<TRow, string>? group,
        bool isPublic,
        [CallerArgumentExpression(nameof(group))] string groupSource = ""
    )
    {
        Open();
        if (!IsShared)
        {
            throw new ArgumentException($"Table {Name} is ranked, so it needs the scope Account or Game.");
        }
        Func<object, string>? groupOf = group is null ? null : row => group((TRow)row);
        Rankings.Add(new(name, isAscending, row => score((TRow)row), groupOf) { IsPublic = isPublic });
        Selectors += $"rank {name} {isAscending} {groupSource};";
        return this;
    }

    /// <summary>Declares the fields that clients interpolate.</summary>
    /// <param name="fields">Their names in the schema.</param>
    /// <param name="differs">Whether two rows differ in one of them.</param>
    /// <param name="blend">See <see cref="Blend"/>.</param>
    public TableDefinition<TRow, TKey> Smooth(
        string[] fields,
        Func<TRow, TRow, bool> differs,
        Func<TRow, TRow, double, TRow, TRow> blend
    )
    {
        Open();
        SmoothFields = fields;
        _differs = differs;
        Blend = blend;
        return this;
    }

    /// <summary>Whether two rows differ in a smoothed field.</summary>
    public bool DiffersSmoothly(TRow before, TRow after) => _differs?.Invoke(before, after) == true;

    internal override bool ChangesSmoothField(in RowChange change) =>
        _differs is not null
        && change is { Before: TRow before, After: TRow after }
        && (IsControlled || _differs(before, after));

    internal override object WithoutPrivateFields(object row) => ForClients((TRow)row);

    internal TableImage ImageOf(TRow[] rows) => new TableImage<TRow, TKey>(Id, Key, Codec, rows);

    internal override Table Create(Database database)
    {
        var indexes = new TableIndex<TRow, TKey>[_indexes.Count];
        for (var i = 0; i < indexes.Length; i++)
        {
            indexes[i] = _indexes[i]();
        }
        return new Table<TRow, TKey>(this, database, indexes);
    }

    private Func<TRow, T> Metered<T>(Func<TRow, T> selector)
    {
        return HasCustomCode ? Select : selector;

        T Select(TRow row)
        {
            using var scope = StepMeter.BeginNested(StepMeter.ShortDivisor);
            return selector(row);
        }
    }

    private void Open()
    {
        if (Frozen)
        {
            throw new InvalidOperationException($"Table {Name} is now read-only: configure it inside Register.");
        }
    }
}
