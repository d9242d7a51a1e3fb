namespace Egregore.Cli;

/// <summary>A folder that a command creates. It must be empty, so that a typo cannot overwrite the game.</summary>
internal static class OutputFolder
{
    public const string Help = "An empty or new folder";

    /// <exception cref="EgregoreEnvironmentException">It is not empty, or cannot be written.</exception>
    public static void Fill(string folder, Action write)
    {
        try
        {
            if (Directory.CreateDirectory(folder).EnumerateFileSystemInfos().Any())
                throw new IOException("it is not empty");
            write();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new EgregoreEnvironmentException($"cannot write to {folder}: {e.Message}");
        }
    }
}
