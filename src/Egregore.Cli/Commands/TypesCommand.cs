using System.CommandLine;
using Egregore.Server;
using Egregore.Server.Pages;

namespace Egregore.Cli.Commands;

/// <summary><c>egregore types GAME</c>: what the game's pages can use, as TypeScript declarations.</summary>
internal sealed class TypesCommand : Command
{
    private readonly Argument<string?> _game = new("game")
    {
        Description = "The game's library, such as bin/Release/net11.0/MyGame.dll" + GameLibrary.DefaultHelp,
        Arity = ArgumentArity.ZeroOrOne,
    };
    private readonly Option<string?> _out = new("--out") { Description = "File to write [default: standard output]" };

    public TypesCommand()
        : base("types", "Generate TypeScript declarations for a game's tables, calls and players")
    {
        Add(_game);
        Add(_out);
        SetAction(Run);
    }

    /// <summary>The declarations of a game and its modules.</summary>
    public static string Write(Game game) => PageTypes.Write(game) + string.Concat(Declare(ServerModules.Of(game)));

    /// <summary>The types of each script <c>/modules/NAME.js</c> that has <c>NAME.d.ts</c> beside it.</summary>
    private static IEnumerable<string> Declare(IEnumerable<ServerModule> modules)
    {
        const string Extension = ".d.ts";
        // The modules of one assembly have the same pages.
        var files = modules
            .SelectMany(module => module.Pages.GetDirectoryContents("/modules"))
            .Where(file => file.Name.EndsWith(Extension, StringComparison.Ordinal))
            .DistinctBy(file => file.Name)
            .OrderBy(file => file.Name, StringComparer.Ordinal);
        foreach (var file in files)
        {
            var name = file.Name[..^Extension.Length];
            using var reader = new StreamReader(file.CreateReadStream());
            yield return $"\ndeclare module '*/modules/{name}.js' {{\n{reader.ReadToEnd()}}}\n";
        }
    }

    private int Run(ParseResult result)
    {
        var library = result.GetValue(_game);
        var types = Write(GameLibrary.Load(GameLibrary.Find(library)));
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
