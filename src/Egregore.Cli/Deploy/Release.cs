using System.ComponentModel;
using System.Diagnostics;
using System.Formats.Tar;
using System.IO.Compression;
using System.Text;

namespace Egregore.Cli.Deploy;

/// <summary>Builds what a deploy uploads: <c>host.sh</c>, the published game, and .NET unless it is there.</summary>
internal static class Release
{
    /// <summary>Returns the archive.</summary>
    /// <param name="project">The game's project file.</param>
    /// <param name="platform">A runtime identifier, such as <c>linux-x64</c>.</param>
    /// <param name="installed">The versions of .NET that earlier deploys have uploaded.</param>
    /// <param name="secrets">Further files, by their names. They stay off this computer's disk.</param>
    /// <param name="cancel">Stops the build.</param>
    /// <exception cref="EgregoreEnvironmentException">The SDK is missing, or the build has failed.</exception>
    public static async Task<byte[]> BuildAsync(
        string project,
        string platform,
        string[] installed,
        Dictionary<string, string> secrets,
        CancellationToken cancel
    )
    {
        var folder = Path.Combine(Path.GetDirectoryName(project)!, "obj", "deploy");
        var (server, dotnet) = (Path.Combine(folder, "server"), Path.Combine(folder, "dotnet"));
        try
        {
            Directory.CreateDirectory(folder);
            var options = FileOptions.DeleteOnClose;
            using var alone = new FileStream(
                folder + ".lock",
                FileMode.Create,
                FileAccess.Write,
                FileShare.None,
                0,
                options
            );
            Directory.Delete(folder, recursive: true);
            await DotnetAsync(
                ["publish", project, "-c", "Release", "-r", platform, "--self-contained", "-o", server],
                cancel
            );
            if (!File.Exists(Path.Combine(server, GameLibrary.PublishedFile)))
            {
                throw new EgregoreEnvironmentException(
                    $"{project} is not a game: a class library that references the package Egregore"
                );
            }

            // The versions of a game share .NET and its launcher.
            Directory.Move(Path.Combine(server, "dotnet"), dotnet);
            File.Move(Path.Combine(server, "egregore"), Path.Combine(dotnet, "egregore"));
            var version = Path.GetFileName(Directory.GetDirectories(Path.Combine(dotnet, "host", "fxr")).Single());
            await File.WriteAllTextAsync(Path.Combine(folder, "runtime"), version, cancel);
            string[] folders = installed.Contains(version) ? [server] : [server, dotnet];
            var files = folders.SelectMany(one => Directory.GetFiles(one, "*", SearchOption.AllDirectories));
            return Pack(secrets, folder, [Path.Combine(folder, "runtime"), .. files]);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new EgregoreEnvironmentException($"cannot build in {folder}: {e.Message}", e);
        }
    }

    /// <summary>Returns a <c>.tar.gz</c> with <c>host.sh</c>, and with files under their paths in a folder.</summary>
    public static byte[] Pack(Dictionary<string, string>? secrets = null, string folder = "", params string[] files)
    {
        using var archive = new MemoryStream();
        using (var tar = new TarWriter(new GZipStream(archive, CompressionLevel.Optimal)))
        {
            Add(tar, "host.sh", Resource("host.sh"), DateTime.UnixEpoch);
            foreach (var (name, text) in secrets ?? [])
                Add(tar, name, new MemoryStream(Encoding.UTF8.GetBytes(text)), DateTime.UnixEpoch);
            foreach (var file in files)
            {
                var name = Path.GetRelativePath(folder, file).Replace(Path.DirectorySeparatorChar, '/');
                Add(tar, name, File.OpenRead(file), File.GetLastWriteTimeUtc(file));
            }
        }

        return archive.ToArray();
    }

    /// <summary>Writes a second archive, with the copy of a backup, which may be larger than memory.</summary>
    public static async Task PackCopyAsync(string file, Stream to)
    {
        await using var tar = new TarWriter(new GZipStream(to, CompressionLevel.NoCompression, leaveOpen: true));
        await using var copy = File.OpenRead(file);
        await tar.WriteEntryAsync(new PaxTarEntry(TarEntryType.RegularFile, "copy.age") { DataStream = copy });
    }

    private static void Add(TarWriter tar, string name, Stream data, DateTime time)
    {
        using var owned = data;
        tar.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, name) { DataStream = owned, ModificationTime = time });
    }

    private static Stream Resource(string name) => typeof(Release).Assembly.GetManifestResourceStream(name)!;

    /// <summary>Prints the output only if the command fails.</summary>
    private static async Task DotnetAsync(string[] arguments, CancellationToken cancel)
    {
        var start = new ProcessStartInfo("dotnet", [.. arguments, "-nologo", "-v", "quiet", "--disable-build-servers"])
        {
            RedirectStandardOutput = true,
        };
        try
        {
            using var build = Process.Start(start)!;
            using var stop = cancel.Register(() => build.Kill(entireProcessTree: true));
            var output = await build.StandardOutput.ReadToEndAsync(cancel);
            await build.WaitForExitAsync(cancel);
            if (build.ExitCode != 0)
            {
                throw new EgregoreEnvironmentException(
                    $"the build has failed, and nothing was changed:\n{output.Trim()}"
                );
            }
        }
        catch (Win32Exception e)
        {
            throw new EgregoreEnvironmentException($"cannot start dotnet; put the .NET 11 SDK on PATH: {e.Message}", e);
        }
    }
}
