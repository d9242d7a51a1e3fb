using System.CommandLine;
using Egregore.Server;
using Egregore.Server.Pages;
using Egregore.Server.Security;

namespace Egregore.Hosts.Server;

/// <summary>Lets a game's pages host rooms. The package <c>Egregore.Hosts</c> adds it to the game's server.</summary>
public sealed class HostsServer : ServerModule
{
    /// <inheritdoc/>
    public override IEnumerable<Command> Commands => [new HostAssembliesCommand(this)];

    /// <inheritdoc/>
    public override void ConfigureServices(IServiceCollection services)
    {
        services.AddModuleOptions<HostsOptions>(HostsOptions.Section);
        services.AddSingleton(s => new PageConnections(
            s.GetRequiredService<HostsOptions>().Relays.Select(relay => new Uri(relay))
        ));
        services.AddSingleton<Func<PageFiles, IHostFiles>>(s =>
            pages => ActivatorUtilities.CreateInstance<HostFiles>(s, pages)
        );
    }

    /// <inheritdoc/>
    public override void Map(IEndpointRouteBuilder routes) => Introducer.Map(routes);
}
