// Polyfills for the .NET 9 APIs that the libraries use, for their .NET 8 builds.

namespace System
{
    internal static class LowerHex
    {
        extension(Convert)
        {
            public static string ToHexStringLower(ReadOnlySpan<byte> bytes) =>
                string.Create(2 * bytes.Length, Convert.ToHexString(bytes), (lower, upper) =>
                    upper.AsSpan().ToLowerInvariant(lower)
                );
        }
    }
}

namespace System.Buffers.Text
{
    internal static class Base64Url
    {
        public static string EncodeToString(ReadOnlySpan<byte> bytes) =>
            Convert.ToBase64String(bytes).TrimEnd('=').Replace('+', '-').Replace('/', '_');

        public static byte[] DecodeFromChars(ReadOnlySpan<char> text)
        {
            var padded = text.ToString().Replace('-', '+').Replace('_', '/');
            return Convert.FromBase64String(padded.PadRight((padded.Length + 3) / 4 * 4, '='));
        }
    }
}

namespace System.Threading
{
    internal sealed class Lock
    {
        private readonly object _monitor = new();

        public void Enter() => Monitor.Enter(_monitor);

        public bool TryEnter(TimeSpan timeout) => Monitor.TryEnter(_monitor, timeout);

        public void Exit() => Monitor.Exit(_monitor);

        public Scope EnterScope()
        {
            Enter();
            return new Scope(this);
        }

        public readonly ref struct Scope(Lock entered)
        {
            public void Dispose() => entered.Exit();
        }
    }
}
