using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Egregore.Server.Pages;
using Egregore.World;

namespace Egregore.Hosts.Server;

/// <summary>The files that a page needs to host a room, and to start without a network. Thread-safe.</summary>
/// <remarks>Each is made once, at its first request, so that it does not delay the server's start.</remarks>
internal sealed class HostFiles : IHostFiles
{
    private const string Folder = "/_egregore/host/";
    private const string Loader = Folder + "dotnet.js";
    private const string ServiceWorker = "/egregore-offline.js";

    private readonly PageFiles _pages;
    private readonly GameFiles _game;
    private readonly string[] _kernels;
    private readonly Lazy<List<BrowserAssembly>> _assemblies;
    private readonly Lazy<byte[]?> _loader;
    private readonly Lazy<byte[]> _serviceWorker;

    public HostFiles(PageFiles pages, Game game, WorldDefinition world, GameFiles files, HostsOptions options)
    {
        _pages = pages;
        _game = files;
        _kernels = HostAssemblies.KernelsOf(world);
        _assemblies = new(() => IsPublished ? [] : WithFramework(HostProgram.Collect(game)));
        _loader = new(WriteLoader);
        _serviceWorker = new(WriteServiceWorker);
        Description = new
        {
            Server = true,
            HasRooms = game.PlayersMax > 0,
            game.HidesAddresses,
            options.Relays,
            IceServers = options.IceServers.Select(address => new
            {
                Urls = address,
                Username = options.TurnUsername,
                Credential = options.TurnPassword,
            }),
            Kernels = _kernels,
        };
    }

    public object Description { get; }

    private bool IsPublished => _game.RuntimeFolder is not null;

    public BrowserAssembly? FindAssembly(string path) =>
        path.StartsWith(Folder, StringComparison.Ordinal)
            ? _assemblies.Value.Find(file => file.Name == path[Folder.Length..])
            : null;

    public byte[]? FindScript(string path) =>
        path switch
        {
            Loader => _loader.Value,
            ServiceWorker => _serviceWorker.Value,
            _ => null,
        };

    public IEnumerable<string> ListPaths() =>
        PlayerFiles
            .List(_pages)
            .Union([.. _game.ListPaths(), .. _kernels, Loader, ServiceWorker])
            .Union(_assemblies.Value.Select(file => Folder + file.Name))
            .Order(StringComparer.Ordinal);

    private static List<BrowserAssembly> WithFramework(List<BrowserAssembly> files) =>
        [.. files, .. BrowserAssembly.CollectFramework(files)];

    private byte[]? WriteLoader() =>
        _pages.ReadStored(IsPublished ? Loader : "/_egregore/dotnet.js") is { } loader
            ? HostProgram.WriteLoader(loader, _assemblies.Value, name => _pages.ReadStored(Folder + name) is not null)
            : null;

    /// <summary>A browser stores the files anew whenever this script has changed.</summary>
    private byte[] WriteServiceWorker()
    {
        var files = JsonSerializer.Serialize(ListPaths().Except([ServiceWorker]).Select(path => path[1..]));
        var version = SHA256.HashData([.. _pages.Read(GameFiles.Description)!, .. Encoding.UTF8.GetBytes(files)]);
        using var source = new StreamReader(typeof(HostFiles).Assembly.GetManifestResourceStream("offline.js")!);
        return Encoding.UTF8.GetBytes(
            $"""
            const BUILD = '{_game.Build}';
            const VERSION = '{Convert.ToHexStringLower(version, 0, 8)}';
            const FILES = {files};
            {source.ReadToEnd()}
            """
        );
    }
}
