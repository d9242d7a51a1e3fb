using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using Egregore.World;

namespace Egregore.Server.Core.Shared;

/// <summary>Finds the players whose ids a client can read in a row, at any depth. Thread-safe.</summary>
internal static class Mentions
{
    private const BindingFlags Declared =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>The search of a row ends after this many values.</summary>
    private const int ValuesMax = 16_384;

    // Rows are immutable, and all worlds mirror the same objects, so each is searched once.
    private static readonly ConditionalWeakTable<object, PeerId[]> Known = [];

    public static PeerId[] Of(TableDefinition table, object row) =>
        Known.GetOrAdd(row, static (row, table) => [.. Search(table.WithoutPrivateFields(row)).Distinct()], table);

    private static IEnumerable<PeerId> Search(object row)
    {
        List<object?> values = [row];
        for (var i = 0; i < values.Count; i++)
            values.AddRange(PartsOf(values[i]).Take(ValuesMax - values.Count));
        return values.OfType<PeerId>().Where(player => !player.IsNone);
    }

    private static IEnumerable<object?> PartsOf(object? value) =>
        value switch
        {
            null or PeerId or IConvertible or ReadOnlyMemory<byte> => [],
            LeaderboardView view => view.Players.Select(
                object? (text) => PeerId.TryParse(text, out var id) ? id : null
            ),
            // An ImmutableArray is read through its field, since a default one cannot be enumerated.
            IEnumerable items and not ValueType => items.Cast<object?>().TakeWhile(item => item is not IConvertible),
            _ => FieldsOf(value.GetType()).Select(field => field.GetValue(value)),
        };

    private static IEnumerable<FieldInfo> FieldsOf(Type? type) =>
        type is null ? [] : type.GetFields(Declared).Concat(FieldsOf(type.BaseType));
}
