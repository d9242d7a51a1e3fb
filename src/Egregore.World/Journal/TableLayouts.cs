using System.Runtime.CompilerServices;

namespace Egregore.World.Journal;

/// <summary>The layouts of tables' rows, each parsed when it is first needed.</summary>
internal static class TableLayouts
{
    private static readonly ConditionalWeakTable<TableDefinition, TypeLayout> Parsed = [];

    public static TypeLayout Layout(this TableDefinition table) =>
        Parsed.GetValue(table, static table => TypeLayout.Of(table.Schema));
}
