using System.Security.Cryptography;
using System.Text;
using Egregore.Protocol;

namespace Egregore.Helpers.Lend;

/// <summary>Stores the helper's key in a private file, so that its trust survives restarts.</summary>
internal static class HelperIdentity
{
    private const int FileBytesMax = 16 * 1024;
    private const string Label = "PRIVATE KEY";

    /// <summary>
    /// Reads a key (PKCS#8 in PEM), or creates the file with mode 0600. Without a path, it returns a key for this run
    /// only.
    /// </summary>
    /// <exception cref="EgregoreEnvironmentException">The file cannot be read or written, holds no key, or others may
    /// read it.</exception>
    public static EcdsaP256 Load(string? path)
    {
        if (path is null)
            return EcdsaP256.Create();
        try
        {
            return File.Exists(path) ? Read(path) : Create(path);
        }
        catch (Exception e)
            when (e is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            throw new EgregoreEnvironmentException($"--identity {path}: {e.Message}", e);
        }
    }

    private static EcdsaP256 Read(string path)
    {
        const UnixFileMode Others =
            UnixFileMode.GroupRead | UnixFileMode.OtherRead | UnixFileMode.GroupWrite | UnixFileMode.OtherWrite;
        if (!OperatingSystem.IsWindows() && (File.GetUnixFileMode(path) & Others) != 0)
            throw new EgregoreEnvironmentException($"--identity {path}: other users can access it; run chmod 600");
        if (new FileInfo(path).Length > FileBytesMax)
            throw new EgregoreEnvironmentException($"--identity {path}: too large for a key");
        var text = File.ReadAllText(path);
        // A game client's KeyFile has the same bytes without the PEM encoding.
        if (!PemEncoding.TryFind(text, out var fields))
            return EcdsaP256.FromPrivateKey(File.ReadAllBytes(path));
        if (!text.AsSpan()[fields.Label].SequenceEqual(Label))
            throw new EgregoreEnvironmentException($"--identity {path}: the file contains no private key");
        return EcdsaP256.FromPrivateKey(Convert.FromBase64String(text[fields.Base64Data]));
    }

    private static EcdsaP256 Create(string path)
    {
        var key = EcdsaP256.Create();
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        if (Path.GetDirectoryName(Path.GetFullPath(path)) is { } folder)
            Directory.CreateDirectory(folder);
        using var file = new FileStream(path, options);
        file.Write(Encoding.ASCII.GetBytes(PemEncoding.WriteString(Label, key.ExportPrivateKey())));
        return key;
    }
}
