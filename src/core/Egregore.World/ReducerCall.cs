using Egregore.World;

namespace Egregore;

/// <summary>
/// A reducer's name and arguments, as a client sends them or <see cref="ReducerContext"/> schedules them. The source
/// generator writes a typed factory method for each reducer.
/// </summary>
/// <param name="Reducer">The reducer's name.</param>
/// <param name="Arguments">The arguments, serialized as a FlatBuffers table.</param>
public readonly record struct ReducerCall(string Reducer, ReadOnlyMemory<byte> Arguments)
{
    /// <summary>
    /// Returns the type's name. The compiler's version would add unused code to the browser's download.
    /// </summary>
    public override string ToString() => nameof(ReducerCall);
}
