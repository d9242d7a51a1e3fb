using System.Runtime.InteropServices.JavaScript;

namespace Egregore.Browser.Interop;

/// <summary>web/src/edge/crypto.ts: the tab's key pair, in WebCrypto.</summary>
public static partial class Crypto
{
    /// <summary>The uncompressed point, with a certificate on a further device of an account.</summary>
    [JSImport("cryptoPublicKey", Edge.Module)]
    public static partial byte[] PublicKey();

    /// <summary>The signature in base64, 64 bytes r||s.</summary>
    [JSImport("cryptoSign", Edge.Module)]
    public static partial Task<string> SignAsync(byte[] bytes);

    [JSImport("cryptoVerify", Edge.Module)]
    public static partial Task<bool> VerifyAsync(byte[] publicKey, byte[] signature, byte[] bytes);

    [JSImport("cryptoRandom", Edge.Module)]
    public static partial byte[] Random(int count);
}
