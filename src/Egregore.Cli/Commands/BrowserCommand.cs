using System.CommandLine;
using Egregore.Internal;
using Egregore.Server;
using Egregore.Server.Pages;
using Egregore.World;

namespace Egregore.Cli.Commands;

/// <summary><c>egregore browser</c>: the game's assemblies as browsers get them.</summary>
internal sealed class BrowserCommand : Command
{
    private readonly Argument<string?> _game = new("game")
    {
        Description = "The game's library, such as bin/Release/net11.0/MyGame.dll" + GameLibrary.DefaultHelp,
        Arity = ArgumentArity.ZeroOrOne,
    };
    private readonly Option<string> _out = new("--out") { Description = OutputFolder.Help, Required = true };

    public BrowserCommand()
        : base("browser", "Write the game's assemblies as browsers get them, without the server's code")
    {
        Add(_game);
        Add(_out);
        SetAction(Run);
    }

    private int Run(ParseResult result)
    {
        var library = GameLibrary.Find(result.GetValue(_game));
        var game = GameLibrary.Load(library);
        var folder = result.GetValue(_out)!;
        var files = BrowserAssembly.Collect(game.GetType().Assembly, static _ => true);
        OutputFolder.Fill(folder, () =>
        {
            files.ForEach(file => File.WriteAllBytes(Path.Combine(folder, file.Name), file.Optimized.Bytes));
            WorldDefinition[] worlds = [Define(library, room: ""), Define(library, room: "any")];
            UnusedFeatures.Of(game, worlds).Save(Path.Combine(folder, "unused.xml"));
            if (new BrowserCheck(game.GetType()).Reflects)
                File.WriteAllBytes(Path.Combine(folder, "reflects"), []);
            // Such a game gains from being compiled ahead of time.
            if (worlds.Any(world => world.IsRollback))
                File.WriteAllBytes(Path.Combine(folder, "rollback"), []);
            // Compiled, a module that play does not need would be part of every player's download.
            var atStart = BrowserAssembly.Collect(game.GetType().Assembly, other => !RuntimeNeed.IsOnDemand(other));
            foreach (var file in files.Except(atStart))
                File.WriteAllBytes(Path.Combine(folder, $"{file.AssemblyName}.interpreted"), []);
        });
        return ExitCodes.Success;
    }

    /// <summary>A game's netcode, motion and fog of war may differ between the main world and rooms.</summary>
    private static WorldDefinition Define(string library, string room) =>
        WorldDefinition.Of(GameLibrary.Load(library), new WorldOptions { Room = room });
}
