using System.CommandLine;
using Egregore.Server.Access;
using Egregore.Server.Core.Shared;
using Egregore.Server.Hosting;
using Egregore.Server.Pages;
using Egregore.World.Journal;
using Microsoft.Extensions.FileProviders;

namespace Egregore.Server;

/// <summary>
/// The part of a module that extends the host with services, routes and pages. A server has one instance of it for all
/// its worlds. Name the class in a <see cref="Modules.ServerModuleAttribute"/>, and give it a public constructor
/// without parameters.
/// </summary>
/// <remarks>
/// An exception in <see cref="Report"/> is logged, and the report is left out. An exception in a route's handler is
/// logged and answered with status 500. The other members run while the server starts, and an exception aborts startup.
/// </remarks>
public abstract class ServerModule
{
    /// <summary>
    /// The name of its report in the console. Default: the class's name in lower case, without a final <c>Server</c>.
    /// If a world part reports under the same name, <c>-server</c> is appended to this one.
    /// </summary>
    public virtual string Name => Game.Lower(GetType().Name, suffix: "Server");

    /// <summary>The game, for commands that need it; null if none is loaded.</summary>
    public Game? Game { get; internal set; }

    /// <summary>
    /// Static files, served from the server's root; <c>/shop</c> also finds <c>shop.html</c>. The game's own pages take
    /// precedence. Default: the assembly's embedded resources whose logical names begin with <c>wwwroot/</c>.
    /// </summary>
    public virtual IFileProvider Pages => new EmbeddedPages(GetType().Assembly);

    /// <summary>
    /// Commands of System.CommandLine that it adds, as in <c>dotnet run -- NAME</c>. They run without a server. An
    /// <see cref="EgregoreEnvironmentException"/> is printed as one line. <see cref="CommandSettings"/> reads the
    /// server's configuration.
    /// </summary>
    public virtual IEnumerable<Command> Commands => [];

    /// <summary>
    /// Options that it adds to <c>egregore serve</c>. Each sets a value in its configuration section.
    /// </summary>
    public virtual IEnumerable<ServeFlag> Flags => [];

    /// <summary>
    /// The names of pages that no site may show in a frame, such as <c>shop</c> for <c>/shop</c>. List each page on
    /// which one click does something costly. <see cref="ServerOptions.FrameAncestors"/> and
    /// <see cref="ServerOptions.ContentSecurityPolicy"/> do not apply to them. Default: none.
    /// </summary>
    public virtual IReadOnlyList<string> ProtectedPages => [];

    /// <summary>
    /// Whether the game's pages may ask for the microphone. Default false: the permissions policy forbids it.
    /// </summary>
    public virtual bool UsesMicrophone => false;

    /// <summary>
    /// Registers services. World parts get them through <see cref="Modules.IWorldModuleContext.Services"/>. Use
    /// <see cref="ModuleServices.AddModuleOptions{T}"/> for a configuration section. It may be called more than once,
    /// with different collections.
    /// </summary>
    public virtual void ConfigureServices(IServiceCollection services) { }

    /// <summary>
    /// Maps routes. They are public and rate limited by address. <see cref="ApiKeyed.RequireApiKey"/> restricts one to
    /// operators, and <see cref="RouteLimits"/> marks an expensive one. A handler reaches the worlds through
    /// <see cref="EgregoreWorlds"/>.
    /// </summary>
    public virtual void Map(IEndpointRouteBuilder routes) { }

    /// <summary>
    /// Returns metrics for the console, as an object that serializes to JSON, or null. Called once a second on the
    /// main world's thread while the console is open. Every API key with the role auditor can read it.
    /// </summary>
    /// <remarks>
    /// The console lists the report's values. To draw them yourself, add <c>modules/NAME/panel.js</c> to
    /// <see cref="Pages"/>: a JavaScript module that exports <c>render(element, report, world)</c>.
    /// </remarks>
    /// <param name="services">The host's services.</param>
    /// <param name="players">The sessions of the main world.</param>
    /// <param name="nowMs">Milliseconds since the Unix epoch.</param>
    public virtual object? Report(IServiceProvider services, int players, long nowMs) => null;

    /// <summary>For <c>egregore migrate</c>: what this version would do to the journals in a database.</summary>
    /// <param name="game">The new version.</param>
    /// <param name="settings">The server's configuration.</param>
    /// <param name="database">Null: the configured one.</param>
    /// <returns>Null if the module stores no journals.</returns>
    /// <exception cref="EgregoreEnvironmentException">The database cannot be read.</exception>
    public virtual IReadOnlyList<(string Title, SchemaPlan Plan)>? PreviewMigration(
        Game game,
        CommandSettings settings,
        string? database
    ) => null;

    /// <summary>The result of <see cref="PreviewMigration"/> for some journals, which it only reads.</summary>
    /// <param name="game">The new version.</param>
    /// <param name="seed">The worlds' seed.</param>
    /// <param name="shared">The shared tables.</param>
    /// <param name="journals">The worlds' journals. The name is empty for the main world.</param>
    /// <param name="isInUse">Whether the stored version still runs, and so may write more.</param>
    protected static IReadOnlyList<(string Title, SchemaPlan Plan)> PreviewJournals(
        Game game,
        ulong seed,
        ISharedStore shared,
        IEnumerable<(string World, IJournalStore Store)> journals,
        bool isInUse = false
    ) => OfflineMigration.Preview(game, seed, shared, journals, isInUse);
}
