namespace Egregore.Server.Sqlite;

/// <summary>Folders for a world's data. Their files hold private rows, and their names hold room codes.</summary>
public static class PrivateFolder
{
    /// <summary>Creates a folder and its missing parents for this user only. Existing ones keep their modes.</summary>
    /// <exception cref="IOException">It cannot be created.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not create it.</exception>
    public static void Create(string path)
    {
        var folder = new DirectoryInfo(path);
        if (OperatingSystem.IsWindows())
        {
            folder.Create();
        }
        else if (!folder.Exists)
        {
            Create(folder.Parent!.FullName);
            Directory.CreateDirectory(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        }
    }
}
