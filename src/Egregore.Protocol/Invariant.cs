using System.ComponentModel;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Egregore.Protocol;

/// <summary>
/// Assertions that stay on in Release. A world whose invariant is broken stops, and starts again from its journal,
/// instead of storing or sending a wrong state. No input may be able to break one.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class Invariant
{
    /// <exception cref="UnreachableException">It does not hold.</exception>
    public static void Check(
        [DoesNotReturnIf(false)] bool holds,
        [CallerArgumentExpression(nameof(holds))] string text = ""
    )
    {
        if (!holds)
            Fail(text);
    }

    [DoesNotReturn]
    private static void Fail(string text) =>
        throw new UnreachableException($"A bug in Egregore has broken this invariant: {text}");
}
