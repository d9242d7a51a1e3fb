using System.CommandLine;
using Egregore.Server;
using Egregore.Server.Pages;

namespace Egregore.Cli.Commands;

/// <summary><c>egregore types GAME</c>: what the game's pages can use, as TypeScript declarations.</summary>
internal sealed class TypesCommand : Command
{
    private readonly Argument<string?> _game = new("game")
    {
        Description = "The game's library, such as bin/Release/net10.0/MyGame.dll" + GameLibrary.DefaultHelp,
        Arity = ArgumentArity.ZeroOrOne,
    };
    private readonly Option<string?> _out = new("--out") { Description = "File to write [default: standard output]" };

    public TypesCommand()
        : base("types", "Declare a game's tables, calls and players for TypeScript, and so for editors")
    {
        Add(_game);
        Add(_out);
        SetAction(Run);
    }

    /// <summary>The types of a module's script <c>/modules/NAME.js</c>, if it has <c>NAME.d.ts</c> beside it.</summary>
    private static string Declare(ServerModule module)
    {
        if (module.Pages.GetFileInfo($"/modules/{module.Name}.d.ts") is not { Exists: true } file)
            return "";
        using var reader = new StreamReader(file.CreateReadStream());
        return $"\ndeclare module '*/modules/{module.Name}.js' {{\n{reader.ReadToEnd()}}}\n";
    }

    private int Run(ParseResult result)
    {
        var library = result.GetValue(_game);
        var game = GameLibrary.Load(GameLibrary.Find(library));
        var types = PageTypes.Write(game) + string.Concat(ServerModules.Of(game).Select(Declare));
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
