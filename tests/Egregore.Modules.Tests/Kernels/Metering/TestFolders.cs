namespace Egregore.Sandbox.Tests;

/// <summary>Folders of the checkout that tests read.</summary>
internal static class TestFolders
{
    /// <summary>tools/bench/peers, where Node's scripts and packages are.</summary>
    public static string Peers { get; } = Path.Combine(Root(), "tools", "bench", "peers");

    /// <summary>tools/bench/kernels.</summary>
    public static string Kernels { get; } = Path.Combine(Root(), "tools", "bench", "kernels");

    private static string Root()
    {
        for (DirectoryInfo? at = new(AppContext.BaseDirectory); at is not null; at = at.Parent)
        {
            if (File.Exists(Path.Combine(at.FullName, "egregore.slnx")))
                return at.FullName;
        }
        throw new InvalidOperationException($"No checkout above {AppContext.BaseDirectory}.");
    }
}
