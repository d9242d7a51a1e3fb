using Egregore.World;

namespace Egregore.Server.Core.Shared;

/// <summary>Decides what a player's own export has: what it can see in the game, and the tables that opt in.</summary>
internal static class AccountExport
{
    /// <summary>A visibility method may read a room's tables, so only an owner is known to see its rows.</summary>
    public static bool Includes(TableDefinition table) => table.IsExported || !table.IsPrivate || table.HasOwner;

    public static object ForPlayer(TableDefinition table, object row) =>
        table.IsExported ? row : table.WithoutPrivateFields(row);

    /// <summary>The names of the tables, and of the fields as <c>table.field</c>, that it leaves out.</summary>
    public static IEnumerable<string> OmissionsOf(TableDefinition table) =>
        table.IsExported ? []
        : Includes(table) ? table.PrivateFieldNames.Select(field => $"{table.Name}.{field}")
        : [table.Name];
}
