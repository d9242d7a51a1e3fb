using System.Globalization;
using Egregore.Server.Sqlite;

namespace Egregore.Cli;

/// <summary>
/// The seed of a world's procedural terrain. It is stored beside the journal, because the stored blocks make sense only
/// on that terrain.
/// </summary>
internal static class WorldSeed
{
    public const ulong Default = 1;

    private const string FileName = "world.seed";

    /// <summary>The stored seed. If there is none, stores and returns the requested one.</summary>
    /// <param name="folder">The data folder, which is created if it is missing.</param>
    /// <param name="requested">The seed that the operator specified, if any.</param>
    /// <exception cref="EgregoreEnvironmentException">The world was created with another seed, or the folder cannot be
    /// written.</exception>
    public static ulong LoadOrCreate(string folder, ulong? requested)
    {
        if (Read(folder) is { } stored)
        {
            return requested is null || requested == stored
                ? stored
                : throw new EgregoreEnvironmentException(
                    $"the world in {folder} was created with --seed {stored}; leave --seed out, or choose another "
                        + $"--data for a new world"
                );
        }

        try
        {
            PrivateFolder.Create(folder);
            File.WriteAllText(
                Path.Combine(folder, FileName),
                (requested ?? Default).ToString(CultureInfo.InvariantCulture)
            );
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new EgregoreEnvironmentException($"{folder} cannot be written: {e.Message}", e);
        }

        return requested ?? Default;
    }

    /// <summary>The stored seed, or null if there is none.</summary>
    public static ulong? Read(string folder)
    {
        var path = Path.Combine(folder, FileName);
        return
            File.Exists(path)
            && ulong.TryParse(File.ReadAllText(path), NumberStyles.None, CultureInfo.InvariantCulture, out var stored)
            ? stored
            : null;
    }
}
