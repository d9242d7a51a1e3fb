using System.ComponentModel;
using System.Diagnostics;

namespace Egregore.Cli.Export;

/// <summary>A project that an export writes and builds.</summary>
internal static class ExportBuild
{
    /// <summary>
    /// Below the game's project, so that its nuget.config applies and the next export is incremental.
    /// </summary>
    public static string FolderFor(Type game, string name) =>
        Path.Combine(Path.GetDirectoryName(game.Assembly.Location)!, "export", name);

    /// <param name="folder">Has the project.</param>
    /// <param name="arguments">For <c>dotnet</c>.</param>
    /// <param name="needs">What the build needs besides the SDK, for the error.</param>
    /// <param name="cancel">Ends the build.</param>
    /// <exception cref="EgregoreEnvironmentException">The SDK is missing, or the build has failed.</exception>
    public static async Task RunAsync(string folder, string[] arguments, string needs, CancellationToken cancel)
    {
        string[] quietly = [.. arguments, "-nologo", "-v:quiet", "-nodeReuse:false"];
        try
        {
            using var build = Process.Start(new ProcessStartInfo("dotnet", quietly) { WorkingDirectory = folder })!;
            using var stop = cancel.Register(() => build.Kill(entireProcessTree: true));
            await build.WaitForExitAsync(CancellationToken.None);
            cancel.ThrowIfCancellationRequested();
            if (build.ExitCode != 0)
            {
                throw new EgregoreEnvironmentException(
                    $"the build in {folder} has failed; see above. It needs the .NET 11 SDK and {needs}"
                );
            }
        }
        catch (Win32Exception e)
        {
            throw new EgregoreEnvironmentException($"cannot start dotnet; put the .NET 11 SDK on PATH: {e.Message}", e);
        }
    }
}
