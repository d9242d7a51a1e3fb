using System.CommandLine;
using System.ComponentModel.DataAnnotations;
using Egregore.Server;
using Egregore.Server.Access;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Egregore.Npcs.Server;

/// <summary>The configuration section <c>Npcs</c>.</summary>
public sealed record NpcsOptions
{
    /// <summary>The most machines with an API key that run minds at one time.</summary>
    [Range(0, 1_000)]
    public int TrustedHostsMax { get; init; } = 64;

    /// <summary>
    /// The most machines without an API key that run minds at one time. They get only NPCs that may run on untrusted
    /// hosts, but of all rooms, including private ones.
    /// </summary>
    [Range(0, 1_000)]
    public int UntrustedHostsMax { get; init; }

    /// <summary>The most minds that one machine without an API key may run.</summary>
    [Range(1, HostSockets.CapacityMax)]
    public int NpcsPerUntrustedHostMax { get; init; } = 64;
}

/// <summary>
/// The server part of <see cref="NpcsModule"/>, configured by <see cref="NpcsOptions"/>. All worlds of a server share
/// the machines that run minds.
/// </summary>
public sealed class NpcsServer : ServerModule
{
    /// <inheritdoc/>
    public override IEnumerable<Command> Commands => [new NpcsCommand(Game)];

    /// <inheritdoc/>
    public override IEnumerable<ServeFlag> Flags => NpcModelServices.Flags;

    /// <inheritdoc/>
    public override void ConfigureServices(IServiceCollection services)
    {
        services.AddModuleOptions<NpcsOptions>("Npcs");
        services.TryAddSingleton(new NpcHostPool());
        NpcModelServices.Add(services);
    }

    /// <inheritdoc/>
    public override void Map(IEndpointRouteBuilder routes)
    {
        Route(HostSockets.TrustedPath, isTrusted: true).RequireApiKey(ApiRoles.Worker);
        Route(HostSockets.UntrustedPath, isTrusted: false);
        MindsApi.Map(routes);

        IEndpointConventionBuilder Route(string path, bool isTrusted)
        {
            var pipeline = routes.CreateApplicationBuilder().UseWebSockets(HostSockets.Options);
            pipeline.Run(context => HostSockets.ServeAsync(context, isTrusted));
            return routes.MapGet("/" + path, pipeline.Build()).ExcludeFromDescription();
        }
    }
}
