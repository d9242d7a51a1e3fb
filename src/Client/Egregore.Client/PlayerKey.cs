using System.Security.Cryptography;
using Egregore.Wire;

namespace Egregore.Client;

/// <summary>The player's key pair, stored in a file that only its owner can read.</summary>
internal static class PlayerKey
{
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
}
