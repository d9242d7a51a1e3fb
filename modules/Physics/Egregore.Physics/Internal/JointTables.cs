using System.ComponentModel;
using Egregore.Protocol;
using Egregore.World;

namespace Egregore.Physics.Internal;

/// <summary>What generated code calls for a table with a <see cref="Joint"/> field.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class JointTables
{
    /// <summary>Makes the rows of a table joints.</summary>
    /// <param name="table">The table, which is still being registered.</param>
    /// <param name="field">Unused, since clients get all of a joint.</param>
    /// <param name="jointOf">Reads the field.</param>
    /// <param name="with">Unused, since physics never changes a joint.</param>
    /// <param name="handler">Always null.</param>
    public static void Add<TRow, TKey>(
        TableDefinition<TRow, TKey> table,
        string field,
        Func<TRow, Joint> jointOf,
        Func<TRow, Joint, TRow> with,
        object? handler
    )
        where TRow : class, IFlatTable<TRow>
        where TKey : notnull => table.Extension = new JointTable(table, row => jointOf((TRow)row));
}

internal sealed class JointTable(TableDefinition table, Func<object, Joint> jointOf) : IRegisteringExtension
{
    private const int JointsMax = 1_024;

    public Joint JointOf(object row) => jointOf(row);

    public void Complete(WorldBuilder world, IMotionRules motion, IReadOnlyList<object>? modules) =>
        BodyTable.RequireModule(world, table, nameof(Joint), modules);

    public void Attach(Database db) { }

    public void Validate(Database db, object row, bool isNew)
    {
        if (isNew && db.Obstacles is BodyIndex { JointCount: >= JointsMax })
        {
            throw new InvalidOperationException(
                $"The table {table.Name} cannot add a joint: the limit is {JointsMax}."
            );
        }
        if (jointOf(row).FindProblem() is { } problem)
            throw new ArgumentException($"A joint in the table {table.Name} is invalid: {problem}.");
    }
}
