using System.CommandLine;
using Egregore.Server;

namespace Egregore.Cli.Commands;

/// <summary><c>egregore schema GAME</c>: prints a game's rows and arguments as a FlatBuffers schema.</summary>
internal sealed class SchemaCommand : Command
{
    private readonly Argument<string?> _game = new("game")
    {
        Description = "The game's library, such as bin/Release/net11.0/MyGame.dll" + GameLibrary.DefaultHelp,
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
        var game = GameLibrary.Load(GameLibrary.Find(result.GetValue(_game)));
        var schema = SchemaOf(game.GetType())
            ?? throw new EgregoreEnvironmentException(
                $"{game.GetType().Name} registers its tables by hand and has no schema"
            );
        Console.Write(schema);
        foreach (var system in game.ActiveSystems.Where(system => system != game))
        {
            // Each class declares all the types that it uses, so each needs a namespace.
            for (var type = system.GetType(); type is not null; type = type.BaseType)
            {
                if (SchemaOf(type) is { } own)
                    Console.Write($"namespace {type.Name.Split('`')[0]};\n\n{own}");
            }
        }
        return ExitCodes.Success;

        static string? SchemaOf(Type type) => type.GetField("Schema")?.GetValue(null) as string;
    }
}
