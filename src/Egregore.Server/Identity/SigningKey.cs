using System.Security.Cryptography;
using Egregore.Protocol;
using Egregore.Server.Sqlite;

namespace Egregore.Server.Identity;

/// <summary>
/// The server's key pair, which signs receipts and reputation snapshots. It is stored beside the journal, so that
/// signatures stay valid after a restart. The nodes of a cluster share one through their database, and
/// all regions of a game use that of the home region.
/// </summary>
public static class SigningKey
{
    internal const string FileName = "truth.key";

    /// <summary>Loads the key, or creates it. The caller disposes of it.</summary>
    /// <exception cref="EgregoreEnvironmentException">The file exists but contains no key.</exception>
    public static EcdsaP256 Load(ServerOptions options) =>
        options.Regions.IsDistant ? EcdsaP256.FromPrivateKey(Convert.FromBase64String(options.Regions.Key))
        : options.ClusterKey is { } shared ? EcdsaP256.FromPrivateKey(shared)
        : Load(options.DataFolder);

    /// <summary>The key in a data folder, as other regions take it; null if no server has used the folder.</summary>
    /// <exception cref="EgregoreEnvironmentException">The file cannot be read, or contains no key.</exception>
    public static string? ExportForRegions(string folder)
    {
        if (!File.Exists(Path.Combine(folder, FileName)))
            return null;
        using var key = Load(folder);
        return Convert.ToBase64String(key.ExportPrivateKey());
    }

    private static EcdsaP256 Load(string folder)
    {
        var path = Path.Combine(folder, FileName);
        PrivateFolder.Create(folder);
        try
        {
            if (File.Exists(path))
                return EcdsaP256.FromPrivateKey(File.ReadAllBytes(path));
            var key = EcdsaP256.Create();
            var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
            if (!OperatingSystem.IsWindows())
                options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
            // A server that is killed meanwhile must not leave an empty key file.
            var unfinished = $"{path}.{Guid.NewGuid():N}";
            using (var file = new FileStream(unfinished, options))
            {
                file.Write(key.ExportPrivateKey());
                file.Flush(flushToDisk: true);
            }

            File.Move(unfinished, path);
            return key;
        }
        catch (CryptographicException e)
        {
            throw new EgregoreEnvironmentException($"{path} contains no key; remove it to generate a new one", e);
        }
        catch (IOException e)
        {
            throw new EgregoreEnvironmentException($"{path}: {e.Message}", e);
        }
    }
}
