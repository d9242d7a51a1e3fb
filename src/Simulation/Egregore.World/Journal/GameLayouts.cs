using System.Collections.Immutable;
using System.ComponentModel;
using System.Text;
using Egregore.Wire;

namespace Egregore.World.Journal;

/// <summary>
/// Detects a native client that was built with different tables, reducers or enums from the server's. Values travel by
/// position, so such a client would send and read them with a different meaning.
/// </summary>
/// <remarks>
/// A digest has one entry for each field and enum member: the hash of its owner and position in the high 32 bits, and
/// the hash of its name, type and default in the low 32. Positions that only one side has are compatible.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class SchemaDigest
{
    /// <summary>
    /// The maximum number of entries in a digest, at 8 bytes each. Tables' versions and reducers come first.
    /// </summary>
    private const int EntriesMax = 4_096;

    private readonly HashSet<ulong> _accepted = [];
    private readonly Dictionary<uint, string> _owners = [];

    /// <summary>Prepares the server's side of the comparison.</summary>
    public SchemaDigest(WorldDefinition world)
        : this(MembersOf(world)) { }

    private SchemaDigest(IEnumerable<(string Owner, MemberLayout Member)> members)
    {
        foreach (var (owner, member) in members)
        {
            _owners[(uint)(Entry(owner, member, member.Name) >> 32)] = owner;
            _accepted.UnionWith(member.RenamedFrom.Append(member.Name).Select(name => Entry(owner, member, name)));
        }
    }

    /// <summary>The digest that a client sends in <see cref="Hello.Schemas"/>.</summary>
    public static ImmutableArray<ulong> Of(WorldDefinition world) => EntriesOf(MembersOf(world));

    /// <summary>Prepares a zone to compare itself with neighbours, which may run another version of the game.</summary>
    internal static SchemaDigest ForZone(WorldDefinition world) => new(StoredMembersOf(world, hasCalls: true));

    /// <summary>The digest that a zone sends with rows, and for a region also with scheduled calls.</summary>
    internal static ImmutableArray<ulong> OfZone(WorldDefinition world, bool hasCalls) =>
        EntriesOf(StoredMembersOf(world, hasCalls));

    /// <summary>Prepares to compare a table with the <see cref="OfTable"/> of an earlier version.</summary>
    internal static SchemaDigest ForTable(TableDefinition table) => new(MembersOf([table], [], []));

    internal static ImmutableArray<ulong> OfTable(TableDefinition table) => EntriesOf(MembersOf([table], [], []));

    /// <summary>What the client declares differently, such as <c>reducer offer</c>; null if nothing differs.</summary>
    public string? FindMismatch(ImmutableArray<ulong> digest) =>
        digest
            .Where(entry => !_accepted.Contains(entry))
            .Select(entry => _owners.GetValueOrDefault((uint)(entry >> 32)))
            .FirstOrDefault(owner => owner is not null);

    private static ImmutableArray<ulong> EntriesOf(IEnumerable<(string Owner, MemberLayout Member)> members) =>
        [.. members.Select(one => Entry(one.Owner, one.Member, one.Member.Name)).Distinct().Take(EntriesMax)];

    /// <summary>
    /// The stored members, without their names. Each zone has checked the names against its own journal.
    /// </summary>
    private static IEnumerable<(string Owner, MemberLayout Member)> StoredMembersOf(
        WorldDefinition world,
        bool hasCalls
    ) =>
        MembersOf(
                world.Tables,
                world
                    .Reducers.Where(reducer => hasCalls && reducer.Arguments is not null)
                    .Select(reducer => ($"reducer {reducer.Name}", reducer.Arguments!)),
                []
            )
            .Select(one => (one.Owner, one.Member with { Name = "", RenamedFrom = [] }));

    private static IEnumerable<(string Owner, MemberLayout Member)> MembersOf(WorldDefinition world)
    {
        var reducers = world
            .Reducers.Where(reducer => reducer is { IsInternal: false, Arguments: not null })
            .Select(reducer => ($"reducer {reducer.Name}", reducer.Arguments!));
        var results = world
            .Reducers.Where(reducer => reducer is { IsInternal: false, Result: not null })
            .Select(reducer => ($"return value of {reducer.Name}", reducer.Result!));
        var events = world.Events.Select(declared => ($"event {declared.Name}", declared.Schema));
        return MembersOf(world.Tables.Where(table => !table.IsHidden), reducers.Concat(results), events);
    }

    private static IEnumerable<(string Owner, MemberLayout Member)> MembersOf(
        IEnumerable<TableDefinition> tables,
        IEnumerable<(string, TableSchema)> calls,
        IEnumerable<(string, TableSchema)> events
    )
    {
        foreach (var table in tables)
        {
            yield return ($"table {table.Name}", new MemberLayout(Int128.MinValue, "", $"{table.Version}", "", "", []));
        }
        var rows = tables.Select(table => ($"table {table.Name}", table.Schema));
        foreach (var (name, schema) in calls.Concat(rows).Concat(events))
        {
            var root = TypeLayout.Of(schema);
            foreach (var type in root.Types.Values.Where(type => type.Name != root.Name).Prepend(root))
            {
                var owner = type.Name == root.Name ? name : $"type {type.Name}";
                // The sizes of structs and enums cannot change.
                var size =
                    type.Kind == "struct" ? $"{type.Members.Count}"
                    : type.IsEnum ? type.Note
                    : "";
                if (size.Length > 0)
                {
                    yield return (owner, new MemberLayout(Int128.MinValue, "", size, "", "", []));
                }
                foreach (var member in type.Members.Where(member => !member.IsGone))
                {
                    yield return (owner, member);
                }
            }
        }
    }

    private static ulong Entry(string owner, MemberLayout member, string name) =>
        ((ulong)Hash(FormattableString.Invariant($"{owner}|{member.Number}")) << 32)
        | Hash($"{name.Replace("_", "", StringComparison.Ordinal).ToUpperInvariant()}|{member.Type}|{member.Default}");

    private static uint Hash(string text) => JournalFormat.Crc32C(Encoding.UTF8.GetBytes(text));
}
