using System.IO.Compression;

namespace Egregore.Tools.Bench;

/// <summary>How browsers run the C# of a published game.</summary>
internal enum BrowserCode
{
    Interpreted,

    /// <summary>Ahead of time, by the SDK of build/wasm-sdk.</summary>
    Compiled,
}

/// <summary>Builds samples from the packages, and publishes them as a developer would.</summary>
internal static class PublishedSamples
{
    /// <summary>In a compiled sample's folder: the names of the functions in its WebAssembly, for profiles.</summary>
    public const string Symbols = "dotnet.native.js.symbols";

    private static readonly TimeSpan PublishTimeout = TimeSpan.FromMinutes(30);

    /// <summary>The package with the templates, beside the other packages.</summary>
    /// <exception cref="BenchException">There are no packages.</exception>
    public static string FindTemplates(BenchContext context)
    {
        var packages = Path.Combine(CloneOf(context), "artifacts/packages");
        return Directory.Exists(packages) && Directory.GetFiles(packages, "Egregore.Templates.*.nupkg") is [var found]
            ? found
            : throw new BenchException("there are no packages: run ./pack first.");
    }

    /// <summary>Publishes those samples that are missing or older than the packages.</summary>
    /// <returns>A folder in artifacts/published, which has a folder for each sample.</returns>
    /// <exception cref="BenchException">There are no packages, or a sample cannot be published.</exception>
    public static async Task<string> PublishAsync(
        IEnumerable<string> samples,
        BrowserCode code,
        BenchContext context,
        CancellationToken cancellation
    )
    {
        var templates = FindTemplates(context);
        var published = Path.Combine(CloneOf(context), "artifacts/published", $"{code}".ToLowerInvariant());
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
            context.Log($"Publishing {sample}, {code} ...");
            var (folder, unfinished) = (Path.Combine(published, sample), Path.Combine(published, $"{sample}.new"));
            foreach (var old in new[] { folder, unfinished }.Where(Directory.Exists))
                Directory.Delete(old, recursive: true);
            var project = Path.Combine(sources, "content", sample.ToLowerInvariant());
            // The templates with rollback ask for compiled code themselves.
            var (sdk, option) =
                code == BrowserCode.Compiled
                    ? (Path.Combine(CloneOf(context), "build/wasm-sdk"), "-p:EmccExtraLDFlags=--emit-symbol-map")
                    : ("dotnet", "-p:EgregoreAot=false");
            await using var publish = ChildProcess.Start(
                sdk,
                [
                    "publish",
                    "-o",
                    unfinished,
                    option,
                    $"-p:RestoreAdditionalProjectSources={Path.GetDirectoryName(templates)}",
                ],
                project,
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
            foreach (var symbols in Directory.GetFiles(project, Symbols, SearchOption.AllDirectories))
                File.Copy(symbols, Path.Combine(unfinished, Symbols));
            Directory.Move(unfinished, folder);
        }
    }

    private static string CloneOf(BenchContext context) => Path.GetFullPath("../../..", context.PeersDirectory);
}
