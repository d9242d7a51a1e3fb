namespace Egregore.Wasm;

/// <summary>
/// A function's type: its parameters and results. Two of the same lists are equal, whichever module they come from.
/// </summary>
public sealed class FuncType : IEquatable<FuncType>
{
    private readonly ValueType[] _parameters;
    private readonly ValueType[] _results;
    private readonly int _hash;

    /// <summary>A type of the lists given.</summary>
    /// <param name="parameters">The parameters in order.</param>
    /// <param name="results">The results in order.</param>
    public FuncType(ReadOnlySpan<ValueType> parameters, ReadOnlySpan<ValueType> results)
    {
        _parameters = parameters.ToArray();
        _results = results.ToArray();
        var code = new HashCode();
        code.Add(parameters.Length);
        foreach (var type in parameters)
            code.Add((byte)type);
        foreach (var type in results)
            code.Add((byte)type);
        _hash = code.ToHashCode();
    }

    /// <summary>The parameters in order.</summary>
    public ReadOnlySpan<ValueType> Parameters => _parameters;

    /// <summary>The results in order.</summary>
    public ReadOnlySpan<ValueType> Results => _results;

    /// <inheritdoc/>
    public bool Equals(FuncType? other) =>
        ReferenceEquals(this, other)
        || (
            other is not null
            && _hash == other._hash
            && _parameters.AsSpan().SequenceEqual(other._parameters)
            && _results.AsSpan().SequenceEqual(other._results)
        );

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as FuncType);

    /// <inheritdoc/>
    public override int GetHashCode() => _hash;

    /// <inheritdoc/>
    public override string ToString() => $"[{string.Join(' ', _parameters)}] -> [{string.Join(' ', _results)}]";
}
