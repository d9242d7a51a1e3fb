using System.ComponentModel;
using Egregore.Protocol;

namespace Egregore.World;

/// <summary>A query that a game has registered. It reads rows and returns a value.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class QueryDefinition
{
    private protected QueryDefinition(string name) => Name = name;

    /// <summary>The query's name.</summary>
    public string Name { get; }

    /// <summary>The schema of its arguments.</summary>
    public abstract TableSchema Arguments { get; }

    /// <summary>The schema of its result: a table with one field.</summary>
    public abstract TableSchema Result { get; }

    /// <summary>Runs the query on the current rows.</summary>
    /// <param name="db">A cache, or the server's own tables.</param>
    /// <param name="arguments">The encoded argument table.</param>
    /// <returns>The encoded result table.</returns>
    /// <exception cref="ArgumentException">The bytes are not this query's argument table.</exception>
    public abstract byte[] Ask(Database db, ReadOnlySpan<byte> arguments);

    /// <summary>Takes and returns the tables as records. They are encoded on the way, as they are for a page.</summary>
    public abstract object AskRecord(Database db, object arguments);
}

/// <summary>A query of <typeparamref name="TArgs"/> that returns a <typeparamref name="TResult"/>.</summary>
internal sealed class QueryDefinition<TArgs, TResult>(string name, Func<TArgs, TResult> body) : QueryDefinition(name)
    where TArgs : class, IFlatTable<TArgs>
    where TResult : class, IFlatTable<TResult>
{
    public override TableSchema Arguments => TArgs.Schema;

    public override TableSchema Result => TResult.Schema;

    public override object AskRecord(Database db, object arguments)
    {
        var error = TResult.TryRead(Ask(db, ((TArgs)arguments).ToArray().AsSpan()), out var result);
        return result ?? throw new InvalidOperationException($"The result of {Name} is invalid: {error}.");
    }

    public override byte[] Ask(Database db, ReadOnlySpan<byte> arguments)
    {
        if (TArgs.TryRead(arguments, out var args) is var error and not VerifyError.None)
        {
            throw new ArgumentException($"{Name}: the arguments are invalid ({error}).", nameof(arguments));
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
