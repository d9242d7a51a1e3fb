using System.Runtime.InteropServices.JavaScript;
using Egregore.Protocol;

namespace Egregore.Hosts.Worker;

/// <summary>The functions of modules/Hosts/web/program.ts.</summary>
internal static partial class Imports
{
    private const string Module = "host";

    [JSImport("message", Module)]
    public static partial void Message(int pipe, byte[] bytes, bool isDatagram);

    [JSImport("closed", Module)]
    public static partial void Closed(int pipe);

    [JSImport("players", Module)]
    public static partial void Players(string[] players);

    /// <summary>Adds a write to the next <see cref="Commit"/>.</summary>
    [JSImport("write", Module)]
    public static partial void Write(string key, byte[]? bytes);

    [JSImport("commit", Module)]
    public static partial void Commit(double number, double timeMs);

    [JSImport("failed", Module)]
    public static partial void Failed(string code, string message, string cause);

    [JSImport("log", Module)]
    public static partial void Log(string level, string text);

    [JSImport("publicKey", Module)]
    public static partial byte[] PublicKey(byte[] scalar);

    [JSImport("sign", Module)]
    public static partial byte[] Sign(byte[] scalar, byte[] data);

    [JSImport("verify", Module)]
    public static partial bool Verify(byte[] publicKey, byte[] data, byte[] signature);
}

/// <summary>ECDSA by a JavaScript library. The core cannot wait for WebCrypto.</summary>
internal sealed class ScriptKey(byte[] scalar) : ISigningKey
{
    private byte[]? _publicKey;

    public ReadOnlyMemory<byte> PublicKey => _publicKey ??= Imports.PublicKey(scalar);

    public byte[] ExportPrivateKey() => scalar;

    public byte[] Sign(ReadOnlySpan<byte> data) => Imports.Sign(scalar, data.ToArray());

    public bool Verify(ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> data, ReadOnlySpan<byte> signature) =>
        Imports.Verify(publicKey.ToArray(), data.ToArray(), signature.ToArray());

    public void Dispose() { }
}
