using Egregore.Server.Sqlite;

namespace Egregore.Server.Internal;

/// <summary>Keeps what an interrupted backup or restore has left from being taken for a game's data.</summary>
internal static class UnfinishedCopy
{
    /// <summary>A copy is written under its name with this ending.</summary>
    public const string PartSuffix = ".part";

    /// <summary>The folder that is about to replace a data folder has this ending.</summary>
    public const string RestoringSuffix = ".restoring";

    private const string FileName = "unfinished";

    public static void Begin(string folder)
    {
        PrivateFolder.Create(folder);
        File.WriteAllText(
            Path.Combine(folder, FileName),
            "A backup or a restore has not finished writing this folder.\n"
        );
    }

    public static void End(string folder) => File.Delete(Path.Combine(folder, FileName));

    public static bool Is(string folder) => File.Exists(Path.Combine(folder, FileName));

    /// <exception cref="EgregoreEnvironmentException">It is one.</exception>
    public static void Refuse(string folder)
    {
        if (Is(folder))
            throw new EgregoreEnvironmentException($"{folder} is incomplete: the backup or restore was interrupted");
    }

    /// <summary>A server must not begin a new game where a restore was about to put the old one.</summary>
    /// <exception cref="EgregoreEnvironmentException">It is incomplete, or should have been restored.</exception>
    public static void CheckBeforeStart(ServerOptions options)
    {
        Refuse(options.DataFolder);
        var data = Path.TrimEndingDirectorySeparator(Path.GetFullPath(options.DataFolder));
        string[] leftovers = [data + PartSuffix, data + RestoringSuffix];
        if (!File.Exists(options.JournalPath) && leftovers.FirstOrDefault(Directory.Exists) is { } leftover)
        {
            throw new EgregoreEnvironmentException(
                $"a restore into {options.DataFolder} has not finished. Run it again, or delete {leftover} to begin "
                    + "a new game"
            );
        }
    }
}
