using System.CommandLine;
using Egregore.Server;
using Egregore.Server.Pages;

namespace Egregore.Cli.Commands;

/// <summary><c>egregore browser</c>: the game's assemblies as browsers get them.</summary>
internal sealed class BrowserCommand : Command
{
    private readonly Argument<string?> _game = new("game")
    {
        Description = "The game's library, such as bin/Release/net10.0/MyGame.dll" + GameLibrary.DefaultHelp,
        Arity = ArgumentArity.ZeroOrOne,
    };
    private readonly Option<string> _out = new("--out") { Description = "An empty or new folder", Required = true };

    public BrowserCommand()
        : base("browser", "Write the game's assemblies as browsers get them, without the server's code")
    {
        Add(_game);
        Add(_out);
        SetAction(Run);
    }

    private int Run(ParseResult result)
    {
        var game = GameLibrary.Load(GameLibrary.Find(result.GetValue(_game)));
        var folder = result.GetValue(_out)!;
        try
        {
            // It would overwrite the game in its own folder.
            if (Directory.CreateDirectory(folder).EnumerateFileSystemInfos().Any())
                throw new IOException("it is not empty");
            foreach (var file in BrowserAssembly.Collect(game.GetType().Assembly, static _ => true))
                File.WriteAllBytes(Path.Combine(folder, file.Name), file.Bytes);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new EgregoreEnvironmentException($"cannot write to {folder}: {e.Message}");
        }

        return ExitCodes.Success;
    }
}
