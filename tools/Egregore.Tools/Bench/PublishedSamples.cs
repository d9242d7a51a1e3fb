using System.IO.Compression;

namespace Egregore.Tools.Bench;

/// <summary>Builds samples from the packages, and publishes them as a developer would.</summary>
internal static class PublishedSamples
{
    private static readonly TimeSpan PublishTimeout = TimeSpan.FromMinutes(30);

    /// <summary>The package with the templates, beside the other packages.</summary>
    /// <exception cref="BenchException">There are no packages.</exception>
    public static string FindTemplates(BenchContext context)
    {
        var packages = Path.GetFullPath(Path.Combine(context.PeersDirectory, "../../../artifacts/packages"));
        return Directory.Exists(packages) && Directory.GetFiles(packages, "Egregore.Templates.*.nupkg") is [var found]
            ? found
            : throw new BenchException("there are no packages: run ./pack first.");
    }

    /// <summary>Publishes those samples that are missing or older than the packages.</summary>
    /// <returns>artifacts/published, which has a folder for each sample.</returns>
    /// <exception cref="BenchException">There are no packages, or a sample cannot be published.</exception>
    public static async Task<string> PublishAsync(
        IEnumerable<string> samples,
        BenchContext context,
        CancellationToken cancellation
    )
    {
        var templates = FindTemplates(context);
        var packages = Path.GetDirectoryName(templates)!;
        var published = Directory.CreateDirectory(Path.Combine(packages, "../published")).FullName;
        var stale = samples.Where(sample =>
            Directory.GetLastWriteTimeUtc(Path.Combine(published, sample)) < File.GetLastWriteTimeUtc(templates)
        );
        var sources = Directory.CreateTempSubdirectory("egregore-bench-").FullName;
        try
        {
            await ZipFile.ExtractToDirectoryAsync(templates, sources, cancellation).ConfigureAwait(false);
            await Task.WhenAll(stale.Select(PublishOneAsync)).ConfigureAwait(false);
            return published;
        }
        finally
        {
            Directory.Delete(sources, recursive: true);
        }

        async Task PublishOneAsync(string sample)
        {
            context.Log($"Publishing {sample} ...");
            var (folder, unfinished) = (Path.Combine(published, sample), Path.Combine(published, $"{sample}.new"));
            foreach (var old in new[] { folder, unfinished }.Where(Directory.Exists))
                Directory.Delete(old, recursive: true);
            await using var publish = ChildProcess.Start(
                "dotnet",
                ["publish", "-o", unfinished, "-p:RestoreAdditionalProjectSources=" + packages],
                Path.Combine(sources, "content", sample.ToLowerInvariant()),
                // Another build of the packages may be in the common folder under the same version.
                ("NUGET_PACKAGES", Path.Combine(sources, "packages")),
                // Leave no build process running, since it would keep the output pipe open.
                ("MSBUILDDISABLENODEREUSE", "1"),
                // As in build/short-lived.env.
                ("DOTNET_TieredPGO", "0"),
                ("DOTNET_TC_CallCountThreshold", "0x400")
            );
            await publish.ReadLineWithAsync(unfinished, PublishTimeout, cancellation).ConfigureAwait(false);
            await publish.EndsAsync(cancellation).ConfigureAwait(false);
            Directory.Move(unfinished, folder);
        }
    }
}
