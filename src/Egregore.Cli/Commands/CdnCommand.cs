using System.CommandLine;
using Egregore.Internal;
using Egregore.Server;
using Egregore.Server.Pages;
using Egregore.World;

namespace Egregore.Cli.Commands;

/// <summary><c>egregore cdn</c>: the files for a CDN that does not pull them from the server.</summary>
internal sealed class CdnCommand : Command
{
    private readonly Argument<string?> _game = new("game")
    {
        Description = "The game's library, as the server runs it" + GameLibrary.DefaultHelp,
        Arity = ArgumentArity.ZeroOrOne,
    };
    private readonly Option<string> _out = new("--out") { Description = OutputFolder.Help, Required = true };

    public CdnCommand()
        : base("cdn", "Write the game's immutable files as a folder, to upload to a CDN")
    {
        Add(_game);
        Add(_out);
        SetAction(Run);
    }

    private int Run(ParseResult result)
    {
        var library = GameLibrary.Find(result.GetValue(_game));
        var game = GameLibrary.Load(library);
        var modules = ServerModules.Of(game);
        var configuration = CommandSettings.Build(CommandSettings.Sources(library));
        var options = ServerOptions.Read(configuration, modules, GameLibrary.FindPages(library));
        using var pages = new PageFiles(options, new GameFiles(game, WorldDefinition.Of(game), options), modules);
        var folder = result.GetValue(_out)!;
        OutputFolder.Fill(folder, () =>
        {
            Directory.CreateDirectory(folder + CdnFiles.Folder);
            foreach (var (_, bytes) in pages.ReadCdnFiles())
                File.WriteAllBytes(folder + CdnFiles.PathOf(bytes), bytes);
        });
        Console.WriteLine($"Wrote {folder}. Upload its contents, and start the server with --cdn and their address.");
        return ExitCodes.Success;
    }
}
