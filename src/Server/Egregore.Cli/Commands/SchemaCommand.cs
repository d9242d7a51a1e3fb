using System.CommandLine;
using Egregore.Server;

namespace Egregore.Cli.Commands;

/// <summary><c>egregore schema GAME</c>: prints a game's rows and arguments as a FlatBuffers schema.</summary>
internal sealed class SchemaCommand : Command
{
    private readonly Argument<string?> _game = new("game")
    {
        Description = "The game's library, such as bin/Release/net10.0/MyGame.dll" + GameLibrary.DefaultHelp,
        Arity = ArgumentArity.ZeroOrOne,
    };

    public SchemaCommand()
        : base("schema", "Print a game's rows and arguments as a FlatBuffers schema, for flatc and other languages")
    {
        Add(_game);
        SetAction(Run);
    }

    private int Run(ParseResult result)
    {
        var game = GameLibrary.Load(GameLibrary.Find(result.GetValue(_game))).GetType();
        var schema =
            game.GetField("Schema")?.GetValue(null) as string
            ?? throw new EgregoreEnvironmentException($"{game.Name} registers its tables by hand and has no schema");
        Console.Write(schema);
        return ExitCodes.Success;
    }
}
