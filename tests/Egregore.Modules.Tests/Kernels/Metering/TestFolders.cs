namespace Egregore.Sandbox.Tests;

/// <summary>Folders of the checkout that tests read.</summary>
internal static class TestFolders
{
    /// <summary>Small unmetered modules as compilers write them, some with vector instructions.</summary>
    public static string Corpus { get; } =
        Path.Combine(Root(), "tests", "Egregore.Modules.Tests", "Kernels", "Metering", "Corpus");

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
