using System.ComponentModel;
using Egregore.Wire;

namespace Egregore.World;

/// <summary>What a game registered of a query: it reads rows and gives a value.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class QueryDefinition
{
    private protected QueryDefinition(string name) => Name = name;

    /// <summary>The query's name.</summary>
    public string Name { get; }

    /// <summary>What the schema says of its arguments.</summary>
    public abstract TableSchema Arguments { get; }

    /// <summary>What the schema says of its answer: a table with one field.</summary>
    public abstract TableSchema Result { get; }

    /// <summary>Answers from the rows as they are now.</summary>
    /// <param name="db">A cache, or the server's own tables.</param>
    /// <param name="arguments">The arguments' table.</param>
    /// <returns>The answer's table.</returns>
    /// <exception cref="ArgumentException">The bytes are not this query's argument table.</exception>
    public abstract byte[] Ask(Database db, ReadOnlySpan<byte> arguments);
}

/// <summary>A query of <typeparamref name="TArgs"/> that gives a <typeparamref name="TResult"/>.</summary>
internal sealed class QueryDefinition<TArgs, TResult>(string name, Func<TArgs, TResult> body) : QueryDefinition(name)
    where TArgs : class, IFlatTable<TArgs>
    where TResult : class, IFlatTable<TResult>
{
    public override TableSchema Arguments => TArgs.Schema;

    public override TableSchema Result => TResult.Schema;

    public override byte[] Ask(Database db, ReadOnlySpan<byte> arguments)
    {
        if (TArgs.TryRead(arguments, out var args) is var error and not VerifyError.None)
        {
            throw new ArgumentException($"{Name}: these are no arguments of it ({error}).", nameof(arguments));
        }
        var outer = ReducerContext.Enter(db.Reading);
        try
        {
            using var scope = db.Meter.Begin();
            return body(args!).ToArray();
        }
        finally
        {
            ReducerContext.Enter(outer);
        }
    }
}
