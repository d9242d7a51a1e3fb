using System.CommandLine;
using Egregore.Server;
using Egregore.Server.Pages;

namespace Egregore.Cli.Commands;

/// <summary>
/// <c>egregore check LIBRARY</c>, the last step of a game's build. It prints errors in MSBuild's format. A library
/// without a game passes.
/// </summary>
internal sealed class CheckCommand : Command
{
    private readonly Argument<string> _library = new("library");
    private readonly Option<bool> _foreign = new("--foreign")
    {
        Description = "The game's native libraries are for another platform, so its modules cannot start",
    };

    public CheckCommand()
        : base("check", "Find what would fail at the server's start, or in a browser")
    {
        Hidden = true;
        Add(_library);
        Add(_foreign);
        SetAction((result, _) => RunAsync(result.GetValue(_library)!, result.GetValue(_foreign)));
    }

    private static async Task<int> RunAsync(string library, bool isForeign)
    {
        List<string> errors = [];
        try
        {
            foreach (var game in GameLibrary.GamesIn(library))
            {
                errors.AddRange(new BrowserCheck(game).Problems.Select(problem => $"EGGAME028: {problem}"));
                errors.AddRange(HostCheck.OfPages(game).Select(problem => $"EGGAME029: {problem}"));
                TrialStart.Define(() => GameLibrary.Construct(game));
                if (!isForeign)
                    await TrialStart.OpenAsync(GameLibrary.Construct(game));
            }
        }
        // The game's own code runs here, and may throw anything.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            var message = e is EgregoreEnvironmentException ? e.Message : $"The game cannot start: {e}";
            errors.Add($"EGGAME027: {Shorten(message)}");
        }

        foreach (var error in errors)
            Console.Error.WriteLine($"{Path.GetFileName(library)} : error {error}");
        return errors.Count == 0 ? ExitCodes.Success : ExitCodes.Environment;
    }

    /// <summary>MSBuild shows one line. Of a stack trace, it keeps the frames that have a source file.</summary>
    private static string Shorten(string message)
    {
        var lines = message
            .Split('\n')
            .Where(line =>
                !line.StartsWith("   ", StringComparison.Ordinal) || line.Contains(":line ", StringComparison.Ordinal)
            );
        return string.Join(' ', lines.Select(line => line.Trim()));
    }
}
