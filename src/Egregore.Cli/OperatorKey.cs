using System.Security.Cryptography;
using Egregore.Server.Access;
using Egregore.Server.Internal;
using Egregore.Server.Sqlite;

namespace Egregore.Cli;

/// <summary>
/// The API key of a server that was given none. It is stored in the data folder, so the printed link survives restarts.
/// </summary>
internal static class OperatorKey
{
    /// <exception cref="EgregoreEnvironmentException">The file cannot be read or written.</exception>
    public static ApiKey Load(string folder)
    {
        var path = Path.Combine(folder, RunningServer.OperatorKeyFile);
        try
        {
            if (new FileInfo(path) is not { Exists: true, Length: > 0 })
            {
                PrivateFolder.Create(folder);
                var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write };
                if (!OperatingSystem.IsWindows())
                    options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
                using var file = new StreamWriter(path, options);
                file.Write(RandomNumberGenerator.GetHexString(32, lowercase: true));
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new EgregoreEnvironmentException($"{path} cannot be written: {e.Message}", e);
        }

        return new ApiKey("operator", SecretFile.Read(path));
    }
}
