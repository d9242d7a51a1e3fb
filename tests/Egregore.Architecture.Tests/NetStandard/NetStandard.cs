namespace Egregore.Architecture.Tests;

/// <summary>What the tests of retargeting need of this build.</summary>
internal static class NetStandard
{
    /// <summary>The output of engines/polyfills.</summary>
    public static string Polyfills => Built("engines/polyfills", "netstandard2.1");

    /// <summary>A path in a project's output, for the tests' own configuration.</summary>
    public static string Built(string project, string path) =>
        Path.Combine(Repository.Root, project, "bin", new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name, path);
}
