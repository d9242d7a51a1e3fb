using System.CommandLine;
using Egregore.Helpers.Lend;
using Egregore.Server;
using Egregore.Server.Sockets;
using Egregore.Tasks;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Egregore.Helpers;

/// <summary>
/// Lets idle machines compute the server's tasks: the WebSocket <c>/work</c>, kernels, and the task API. Its
/// configuration section is <c>Helpers</c> (<see cref="HelpersOptions"/>). All worlds of a server share its helpers.
/// </summary>
public sealed class HelpersServer : ServerModule
{
    /// <inheritdoc/>
    public override IEnumerable<Command> Commands => [new LendCommand(Game)];

    /// <inheritdoc/>
    public override IEnumerable<ServeFlag> Flags =>
        [new("--no-helpers", "Helpers:Enabled", "Accept no helpers: the server computes all tasks itself", "false")];

    /// <inheritdoc/>
    public override IReadOnlyList<string> ProtectedPages => ["lend"];

    /// <inheritdoc/>
    public override void ConfigureServices(IServiceCollection services)
    {
        services.AddModuleOptions<HelpersOptions>("Helpers");
        services.TryAddSingleton(new Server.Seams.HelpersMarker());
        services.TryAddSingleton<WorkService>();
        services.TryAddSingleton<IWorkService>(s => s.GetRequiredService<WorkService>());
        services.TryAddSingleton<WorkReporter>();
        services.TryAddSingleton<BlastDemo>();
        services.AddHostedService(s => s.GetRequiredService<WorkService>());
    }

    /// <inheritdoc/>
    public override void Map(IEndpointRouteBuilder routes)
    {
        var options = routes.ServiceProvider.GetRequiredService<HelpersOptions>();
        var host = routes.ServiceProvider.GetRequiredService<WorkService>();
        var bounds = new SocketBounds(
            options.Enabled ? options.ConnectionsMax : 0,
            options.ConnectionsPerAddressMax,
            HelperSession.MessageBytesMax,
            options.MessagesPerSecond,
            HelperSession.BytesPerSecond
        );
        routes.MapSocket("/work", bounds, socket => new HelperSession(socket, host));
        WorkApi.Map(routes, options);
    }

    /// <returns>A <see cref="WorkReport"/>.</returns>
    /// <inheritdoc/>
    public override object Report(IServiceProvider services, int players, long nowMs) =>
        services.GetRequiredService<WorkReporter>().Report();
}
