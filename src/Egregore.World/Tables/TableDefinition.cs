using System.ComponentModel;
using System.Text;
using Egregore.Protocol;

namespace Egregore.World;

/// <summary>
/// A table that a game has registered. Games hold the typed <see cref="TableDefinition{TRow, TKey}"/> as the handle to
/// its rows: <c>ctx.Db.Table(blocks)</c>.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class TableDefinition
{
    private protected TableDefinition(string name, int ordinal, TableSchema schema)
    {
        Name = name;
        Ordinal = ordinal;
        Schema = schema;
        Id = Fnv(name);
    }

    /// <summary>The table's name, as deltas and the journal use it.</summary>
    public string Name { get; }

    /// <summary>The schema of its rows.</summary>
    public TableSchema Schema { get; }

    /// <summary>Whether rows have a cell.</summary>
    public abstract bool HasCells { get; }

    internal abstract bool HasPositions { get; }

    internal abstract Type RowType { get; }

    /// <summary>How far rows with a cell are relevant, in units; 0 if everywhere.</summary>
    public int Range { get; internal set; }

    /// <summary>How far a seat with a <see cref="Sight"/> can see its rows, in units.</summary>
    internal int SightMax
    {
        get => Math.Max(field, Range);
        set;
    }

    internal abstract bool HasRadius { get; }

    /// <summary>Whether each row goes only to its player and that player's viewers.</summary>
    public bool IsNearPlayer { get; private protected set; }

    /// <summary>Whether players may not know everything in it: some rows or some fields.</summary>
    public bool HasSecrets => IsPrivate || HasPrivateFields || IsFogged;

    /// <summary>
    /// On the server of a game that hides players: whether it is controlled. A row with a seat then goes only to those
    /// who see that seat.
    /// </summary>
    internal bool IsFogged { get; set; }

    internal bool FollowsPlayers => IsNearPlayer || IsFogged;

    /// <summary>Whether seats control its rows, through a step.</summary>
    public bool IsControlled => Control is not null;

    internal RowControl? Control { get; private protected set; }

    /// <summary>The bound of a row that the game writes.</summary>
    internal int BytesMax { get; private protected set; } = WorldLimits.RowBytesMax;

    internal bool HasPrivateFields => PrivateFieldNames.Length > 0;

    internal string[] PrivateFieldNames { get; private protected set; } = [];

    /// <summary>The fields in which the game allows peers to see values that were stored as private.</summary>
    internal string[] DeclaredPublicFields { get; private protected set; } = [];

    /// <summary>Whether a row can hold a player's id, at any depth.</summary>
    internal bool HasPlayers =>
        Schema
            .Fields.Select(one => one.Type)
            .Append(Schema.Layout)
            .Any(type => type.Contains(nameof(PeerId), StringComparison.Ordinal));

    internal abstract bool HasRule { get; }

    internal abstract bool HasOwner { get; }

    /// <summary>Whether a player's export has its rows whole, even what the game hides.</summary>
    internal bool IsExported { get; private protected set; }

    /// <summary>Whether its visibility rule needs the game's teams.</summary>
    internal abstract bool HasTeamRule { get; }

    /// <summary>Whether its changes compete for a client's budget by priority, so that some may arrive later.</summary>
    internal bool IsRanked =>
        !IsAtomic && (HasCells || IsNearPlayer || SmoothFields.Count > 0 || HasPriority || IsFast);

    /// <summary>Whether updates of its rows may travel as datagrams.</summary>
    internal bool IsFast => !IsAtomic && (IsDeclaredFast || IsControlled);

    /// <summary>
    /// Whether clients show its changes when the drawn time reaches them. They show those of other tables on arrival.
    /// </summary>
    public bool IsOnTimeline => DrawnWith != DrawnWith.Arrival;

    internal DrawnWith DrawnWith =>
        IsAtomic ? DrawnWith.Arrival
        : SmoothFields.Count > 0 ? DrawnWith.Interpolation
        : HasCells ? DrawnWith.Players
        : DrawnWith.Arrival;

    /// <summary>Whether its rows are things in the world, whose identity matters more than the order of keys.</summary>
    internal bool HasSpawns => !IsShared && (HasCells || SmoothFields.Count > 0 || IsControlled);

    /// <summary>By the schema's name of a field: the step to which clients get it rounded.</summary>
    internal Dictionary<string, double> Precisions { get; } = [];

    /// <summary>A simulated table has none, because the clients of a rollback room compute with its rows.</summary>
    internal CoarseField Coarse
    {
        get => IsSimulated ? CoarseField.None : field;
        private protected set;
    } = CoarseField.None;

    private protected bool IsAtomic { get; set; }

    private protected bool IsDeclaredFast { get; set; }

    private protected bool HasPriority { get; set; }

    /// <summary>Whether a peer sees only some rows.</summary>
    public bool IsPrivate { get; private protected set; }

    /// <summary>Whether no peer sees any row.</summary>
    public bool IsHidden { get; private protected set; }

    /// <summary>
    /// Whether rows are stored in the world's journal. If not, the table is shared, or is empty after a restart.
    /// </summary>
    public bool IsDurable { get; internal set; } = true;

    /// <summary>Who shares the rows.</summary>
    public Scope Scope { get; private protected set; }

    /// <summary>Whether all worlds of the game share the rows. They have a journal of their own.</summary>
    public bool IsShared => Scope != Scope.Room;

    /// <summary>
    /// Whether the server fills the table in each world and zone, so that its rows never move between zones.
    /// </summary>
    internal bool IsDerived { get; set; }

    /// <summary>Whether it is a public table of a rollback game, whose rows clients compute themselves.</summary>
    public bool IsSimulated { get; internal set; }

    internal abstract Mirroring Mirroring { get; }

    /// <summary>Whether no world mirrors it, because only reducers and the host read it.</summary>
    internal bool IsUnmirrored { get; set; }

    /// <summary>Whether its rows grow with the number of accounts, so that the server loads them on demand.</summary>
    internal bool LoadsOnDemand =>
        Scope == Scope.Account
        || Mirroring == Mirroring.Players
        || Rankings.Count > 0
        || Name == EngineNames.RankedNames;

    /// <summary>The source code that selects its indexed values. Stored indexes are rebuilt when it changes.</summary>
    internal string Selectors { get; private protected set; } = "";

    /// <summary>What a module has added to the table while it was registered, or null.</summary>
    public ITableExtension? Extension { get; set; }

    /// <summary>The ranked fields, in the order of their registration.</summary>
    internal List<RankDefinition> Rankings { get; } = [];

    /// <summary>Whether inserting a row with the key 0 assigns a key.</summary>
    public bool HasAutoKey { get; private protected set; }

    /// <summary>The schema's names of the fields that clients interpolate.</summary>
    public IReadOnlyList<string> SmoothFields { get; private protected set; } = [];

    /// <summary>Names of the secondary indexes, in the order of their registration.</summary>
    public abstract IReadOnlyList<string> IndexNames { get; }

    /// <summary>The type of the primary key, as a schema comparison names it.</summary>
    internal abstract string KeyType { get; }

    /// <summary>The table's id in the journal: 32-bit FNV-1a of its name.</summary>
    internal uint Id { get; }

    /// <summary>Whether the game allows peers to see rows that were stored as private.</summary>
    internal bool IsDeclaredPublic { get; private protected set; }

    /// <summary>For a table with automatic keys: the table with its counter, which is as durable as it is.</summary>
    internal TableDefinition<KeyCounter, uint>? Counters { get; set; }

    /// <summary>
    /// The version of its rows. It increases when stored rows need one of the <see cref="Migrations"/>.
    /// </summary>
    internal int Version { get; private protected set; } = 1;

    internal string[] EarlierNames { get; private protected set; } = [];

    internal List<MigrationHook> Migrations { get; } = [];

    internal int Ordinal { get; }

    internal bool Frozen { get; set; }

    /// <summary>Whether the game's ground is the plane of x and y. It is set once the motion is known.</summary>
    internal bool IsFlat { get; set; }

    /// <summary>
    /// Whether it is one of the engine's own tables, such as scheduled calls. Clients never get these.
    /// </summary>
    internal bool IsSystem { get; init; }

    internal abstract Table Create(Database database);

    internal abstract object WithoutPrivateFields(object row);

    /// <summary>Whether a change replaces a row, and gives a smoothed field a newer value.</summary>
    internal abstract bool ChangesSmoothField(in RowChange change);

    internal static uint Fnv(string name)
    {
        var hash = 2166136261;
        foreach (var b in Encoding.UTF8.GetBytes(name))
        {
            hash = (hash ^ b) * 16777619;
        }
        return hash;
    }
}
