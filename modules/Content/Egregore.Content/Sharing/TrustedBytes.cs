using Egregore.Protocol;

namespace Egregore.Content.Sharing;

/// <summary>Parses bytes that the server has written, or that have passed validation.</summary>
internal static class TrustedBytes
{
    public static T Read<T>(ReadOnlyMemory<byte> stored)
        where T : class, IFlatTable<T> =>
        T.TryRead(stored.Span, out var value) == VerifyError.None
            ? value!
            : throw new InvalidOperationException($"A stored {typeof(T).Name} is damaged.");
}
