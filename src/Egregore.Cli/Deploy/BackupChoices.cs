namespace Egregore.Cli.Deploy;

/// <summary>What a deploy is to do with backups, as files beside <c>host.sh</c>.</summary>
/// <param name="Storage">Where daily backups go: an rclone location, <see cref="None"/>, or null for no change.</param>
/// <param name="Source">The copy to restore: a file, an rclone location, or null.</param>
internal sealed record BackupChoices(string? Storage, string? Source)
{
    public const string None = "none";

    /// <summary>The file to upload; null if the machine fetches the copy, or restores none.</summary>
    public string? SourceFile => Source is null || Rclone.IsLocation(Source) ? null : Source;

    /// <summary>Asks for the storage. Without an answer, as in a script, the next deploy asks again.</summary>
    public async Task<BackupChoices> AskAsync(CancellationToken cancel)
    {
        Console.WriteLine("Daily backups can go, encrypted, to any storage that you have set up with: rclone config");
        while (true)
        {
            Console.Write($"Where should they go? [such as b2:bucket/game, or {None}] ");
            var answer = (await Task.Run(Console.ReadLine, cancel).WaitAsync(cancel))?.Trim();
            if (answer is null or None || Rclone.IsLocation(answer))
                return this with { Storage = answer };
        }
    }

    /// <summary>The files by their names. They have secrets.</summary>
    /// <exception cref="EgregoreEnvironmentException">The copy, its key or a remote is missing.</exception>
    public async Task<Dictionary<string, string>> ToFilesAsync(BackupCopies copies, CancellationToken cancel)
    {
        if (SourceFile is not null && !File.Exists(SourceFile))
            throw new EgregoreEnvironmentException($"there is no file {SourceFile}");
        Dictionary<string, string> files = [];
        if (Storage is not null)
            files["storage"] = Storage == None ? "" : Storage;
        if (Source is not null)
        {
            files["source"] = SourceFile is null ? Source : "";
            files["backups.key"] = copies.ReadKey();
        }

        if (new[] { Storage, Source }.OfType<string>().Where(Rclone.IsLocation).ToArray() is [_, ..] locations)
            files["rclone.conf"] = await Rclone.ReadConfigurationAsync(locations, cancel);
        return files;
    }
}
