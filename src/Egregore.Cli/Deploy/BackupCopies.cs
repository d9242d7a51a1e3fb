using System.Globalization;
using System.Text.RegularExpressions;
using Egregore.Server.Sqlite;

namespace Egregore.Cli.Deploy;

/// <summary>
/// The encrypted copies of a game's backups on the deploying computer, and the key that opens them. The machine
/// encrypts with <c>age</c>, and has only the public half of that key, except while it restores a copy.
/// </summary>
/// <param name="name">The game's name on its machine.</param>
internal sealed partial class BackupCopies(string name)
{
    private const string Ending = ".tar.gz.age";
    private const string KeyLine = "key: ";
    private const string DataLine = "data: ";
    private const int KeptMax = 7;

    public string KeyFile { get; } = PathIn(Environment.SpecialFolder.ApplicationData, "keys", $"{name}.key");

    private string Folder { get; } = PathIn(Environment.SpecialFolder.LocalApplicationData, "backups", name);

    /// <exception cref="EgregoreEnvironmentException">This computer has none.</exception>
    public string ReadKey() =>
        File.Exists(KeyFile)
            ? File.ReadAllText(KeyFile)
            : throw new EgregoreEnvironmentException($"the backups' key is missing; put your copy of it at {KeyFile}");

    /// <summary>Has the machine make a backup, send it to its storage, and send it here.</summary>
    /// <returns>False if one of these has failed. The reason has been printed.</returns>
    /// <exception cref="EgregoreEnvironmentException">This computer cannot store it.</exception>
    public async Task<bool> FetchAsync(SshHost host, string domain, CancellationToken cancel)
    {
        try
        {
            if (!File.Exists(KeyFile) && !await CreateKeyAsync(host, cancel))
                return false;
            if (PublicKey().Match(ReadKey()) is not { Success: true, Value: var recipient })
                throw new EgregoreEnvironmentException($"{KeyFile} lacks its line '# public key: age1...'");
            return await DownloadAsync(host, domain, recipient, cancel);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException)
        {
            throw new EgregoreEnvironmentException(
                $"the game runs, but its backup cannot be stored here: {e.Message}",
                e
            );
        }
    }

    private static string PathIn(Environment.SpecialFolder root, string kind, string name) =>
        Path.Combine(
            Environment.GetFolderPath(root, Environment.SpecialFolderOption.DoNotVerify),
            "egregore",
            kind,
            name
        );

    private async Task<bool> CreateKeyAsync(SshHost host, CancellationToken cancel)
    {
        List<string> lines = [];
        if (await host.RunAsync(Release.Pack(), $"key {name}", lines.Add, cancel) != 0)
            return false;
        PrivateFolder.Create(Path.GetDirectoryName(KeyFile)!);
        var key = lines
            .Where(line => line.StartsWith(KeyLine, StringComparison.Ordinal))
            .Select(line => line[KeyLine.Length..]);
        await File.WriteAllLinesAsync(KeyFile + ".part", key, cancel);
        File.Move(KeyFile + ".part", KeyFile);
        Console.WriteLine($"Only {KeyFile} opens the copies of the backups. Put it into your password manager too.");
        return true;
    }

    private async Task<bool> DownloadAsync(SshHost host, string domain, string recipient, CancellationToken cancel)
    {
        PrivateFolder.Create(Folder);
        var time = DateTime.UtcNow.ToString("yyyyMMddTHHmmssZ", CultureInfo.InvariantCulture);
        var (part, copy) = (Path.Combine(Folder, $"{domain}.part"), Path.Combine(Folder, $"{domain}-{time}{Ending}"));
        var (code, isComplete) = (0, false);
        await using (var file = File.Create(part))
        {
            code = await host.RunAsync(
                Release.Pack(),
                $"copy {name} {recipient}",
                line =>
                {
                    isComplete |= line == "end of the copy";
                    if (line.StartsWith(DataLine, StringComparison.Ordinal))
                        file.Write(Convert.FromBase64String(line[DataLine.Length..]));
                },
                cancel
            );
            file.Flush(flushToDisk: true);
        }

        if (!isComplete)
        {
            File.Delete(part);
            return false;
        }

        File.Move(part, copy, overwrite: true);
        foreach (var old in Directory.GetFiles(Folder, $"{domain}-????????T??????Z{Ending}").Order().SkipLast(KeptMax))
            File.Delete(old);
        Console.WriteLine($"An encrypted copy of the game's data is in {copy}");
        return code == 0;
    }

    [GeneratedRegex("(?<=^# public key: )age1[a-z0-9]+", RegexOptions.Multiline)]
    private static partial Regex PublicKey();
}
