using System.Runtime.InteropServices.JavaScript;
using System.Runtime.Versioning;

namespace Egregore.Browser.Interop;

/// <summary>web/src/interop/crypto.ts: the tab's key pair, in WebCrypto.</summary>
[SupportedOSPlatform("browser")]
internal static partial class Crypto
{
    /// <summary>
    /// The public key as an uncompressed point. On an account's additional device, it includes a certificate.
    /// </summary>
    [JSImport("cryptoPublicKey", JsImports.Module)]
    public static partial byte[] PublicKey();

    /// <summary>The signature in base64, 64 bytes r||s.</summary>
    [JSImport("cryptoSign", JsImports.Module)]
    public static partial Task<string> SignAsync(byte[] bytes);

    [JSImport("cryptoVerify", JsImports.Module)]
    public static partial Task<bool> VerifyAsync(byte[] publicKey, byte[] signature, byte[] bytes);

    [JSImport("cryptoRandom", JsImports.Module)]
    public static partial byte[] Random(int count);
}
