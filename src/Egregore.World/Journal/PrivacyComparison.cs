namespace Egregore.World.Journal;

/// <summary>Finds what was hidden when a table's rows were stored, and what this version would show players.</summary>
internal static class PrivacyComparison
{
    /// <summary>Each change that the game has not declared, with advice.</summary>
    /// <param name="old">The stored table.</param>
    /// <param name="table">The table that takes over its rows.</param>
    /// <param name="rows">Describes those rows, as in "2 rows". It is called only if there is such a change.</param>
    public static IEnumerable<string> FindRevelations(StoredTable old, TableDefinition table, Func<string> rows)
    {
        if (StoredTable.PrivacyOf(table) < old.Privacy && !table.IsDeclaredPublic)
        {
            var advice =
                old.Privacy == 1
                    ? "Restore its [Owner] or [Visibility], or write [Table(WasPrivate = true)]"
                    : "Write [Table(Private = true)], or [Table(WasPrivate = true)] to allow that";
            yield return $"the table was private, and players would now see its {rows()}. {advice}";
        }

        var revealed = table
            .Layout()
            .Live.Where(field => old.PrivateFields.Any(name => field.Name == name || field.WasNamed(name)))
            .Select(field => field.Name)
            .Except([.. table.PrivateFieldNames, .. table.DeclaredPublicFields]);
        foreach (var name in table.IsHidden ? [] : revealed)
        {
            yield return $"the field {SchemaWording.Pascal(name)} was private, and players would now see it in "
                + $"{rows()}. Restore its [Private], or write [WasPrivate] to allow that";
        }
    }
}
