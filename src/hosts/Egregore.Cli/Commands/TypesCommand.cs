using System.CommandLine;
using Egregore.Server;
using Egregore.Server.Pages;

namespace Egregore.Cli.Commands;

/// <summary><c>egregore types GAME</c>: what the game's pages can use, as TypeScript declarations.</summary>
internal sealed class TypesCommand : Command
{
    private readonly Argument<string> _game = new("game")
    {
        Description = "The game's library, such as bin/Release/net10.0/MyGame.dll",
    };
    private readonly Option<string?> _out = new("--out") { Description = "File to write [default: standard output]" };

    public TypesCommand()
        : base("types", "Declare a game's tables, calls and players for TypeScript, and so for editors")
    {
        Add(_game);
        Add(_out);
        SetAction(Run);
    }

    private int Run(ParseResult result)
    {
        var library = result.GetValue(_game)!;
        var types = PageTypes.Write(GameLibrary.Load(library));
        if (result.GetValue(_out) is not { } file)
        {
            Console.Write(types);
            return ExitCodes.Success;
        }
        try
        {
            new FileInfo(file).Directory?.Create();
            File.WriteAllText(file, types);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new EgregoreEnvironmentException($"cannot write the types to {file}: {e.Message}");
        }
        return ExitCodes.Success;
    }
}
