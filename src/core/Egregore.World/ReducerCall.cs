using Egregore.World;

namespace Egregore;

/// <summary>
/// A reducer with its arguments: what a client sends and <see cref="ReducerContext"/> schedules. Games get typed ones
/// from the build.
/// </summary>
/// <param name="Reducer">Its name.</param>
/// <param name="Arguments">The argument table's bytes.</param>
public readonly record struct ReducerCall(string Reducer, ReadOnlyMemory<byte> Arguments)
{
    /// <summary>The type's name: pages would load the compiler's text, with all values, for nobody.</summary>
    public override string ToString() => nameof(ReducerCall);
}
