using Egregore.Server;

namespace Egregore.Hosts.Server;

/// <summary>Lets a game's pages host rooms. The package <c>Egregore.Hosts</c> adds it to the game's server.</summary>
public sealed class HostsServer : ServerModule
{
    /// <inheritdoc/>
    public override void ConfigureServices(IServiceCollection services) =>
        services.AddModuleOptions<HostsOptions>(HostsOptions.Section);

    /// <inheritdoc/>
    public override void Map(IEndpointRouteBuilder routes) => Introducer.Map(routes);
}
