using System.CommandLine;
using Egregore.Cli.Portals;
using Egregore.Server;

namespace Egregore.Cli.Commands;

/// <summary><c>egregore static</c>: the game's pages as a folder for a portal, a static host or an app.</summary>
internal sealed class StaticCommand : Command
{
    private readonly Option<string> _server = new("--server")
    {
        Description = "The public address of the game's server, such as https://play.example",
        Required = true,
    };
    private readonly Option<string> _pages = new("--pages")
    {
        Description = "The folder of the game's index.html",
        DefaultValueFactory = _ => "wwwroot",
    };
    private readonly Option<string> _out = new("--out") { Description = OutputFolder.Help, Required = true };

    public StaticCommand()
        : base("static", "Write the game's pages as a static folder, for a portal or an app")
    {
        _server.Validators.Add(result =>
        {
            if (result.GetValueOrDefault<string>() is var text && ParseServer(text) is null)
                result.AddError($"--server is '{text}'; it must be an address such as https://play.example.");
        });
        Add(_server);
        Add(_pages);
        Add(_out);
        SetAction(Run);
    }

    private static Uri? ParseServer(string text) =>
        Uri.TryCreate(text.TrimEnd('/') + "/", UriKind.Absolute, out var uri)
        && uri is { Scheme: "http" or "https", UserInfo: "", Query: "", Fragment: "" }
            ? uri
            : null;

    private int Run(ParseResult result)
    {
        var (pages, folder) = (result.GetValue(_pages)!, result.GetValue(_out)!);
        if (!File.Exists(Path.Combine(pages, StaticSite.Index)))
            throw new EgregoreEnvironmentException($"{pages} has no {StaticSite.Index}: set its folder with --pages");
        var site = new StaticSite(pages, ParseServer(result.GetValue(_server)!)!);
        OutputFolder.Fill(folder, () => site.WriteTo(folder));
        foreach (var warning in site.Warnings)
            Console.Error.WriteLine($"warning: {warning}");
        Console.WriteLine($"Wrote {folder}. Start the server with --origin and the origin that serves this folder.");
        return ExitCodes.Success;
    }
}
