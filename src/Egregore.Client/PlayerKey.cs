using System.Security.Cryptography;
using Egregore.Browser.Interop;
using Egregore.Protocol;

namespace Egregore.Client;

/// <summary>The player's key pair: in a file that only its owner can read, or in the browser's storage.</summary>
/// <param name="native">Null in a browser, whose WebCrypto never reveals the private key.</param>
internal sealed class PlayerKey(EcdsaP256? native) : IDisposable
{
    /// <summary>The key pair, outside of browsers.</summary>
    public EcdsaP256 Native => native!;

    public ReadOnlyMemory<byte> PublicKey => OperatingSystem.IsBrowser() ? Crypto.PublicKey() : Native.PublicKey;

    /// <summary>Like <see cref="Load"/>, but a browser uses the key of its tab.</summary>
    public static async Task<PlayerKey> LoadAsync(string? path, CancellationToken cancel)
    {
        if (OperatingSystem.IsBrowser())
            await BlazorPlatform.StartAsync(cancel);
        return new(OperatingSystem.IsBrowser() ? null : Load(path));
    }

    /// <summary>Reads the key, or creates its file. Without a path, it returns a key for this run only.</summary>
    /// <exception cref="IOException">The file cannot be read or written.</exception>
    /// <exception cref="CryptographicException">The file holds no key.</exception>
    public static EcdsaP256 Load(string? path)
    {
        if (path is null)
            return EcdsaP256.Create();
        if (File.Exists(path))
            return EcdsaP256.FromPrivateKey(File.ReadAllBytes(path));
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        using var file = new FileStream(path, options);
        var key = EcdsaP256.Create();
        file.Write(key.ExportPrivateKey());
        return key;
    }

    public async Task<byte[]> SignAsync(byte[] bytes) =>
        OperatingSystem.IsBrowser() ? Convert.FromBase64String(await Crypto.SignAsync(bytes)) : Native.Sign(bytes);

    /// <summary>Returns the same key, which outlasts this object.</summary>
    public PlayerKey Copy() =>
        OperatingSystem.IsBrowser() ? this : new(EcdsaP256.FromPrivateKey(Native.ExportPrivateKey()));

    public void Dispose()
    {
        if (!OperatingSystem.IsBrowser())
            Native.Dispose();
    }
}
