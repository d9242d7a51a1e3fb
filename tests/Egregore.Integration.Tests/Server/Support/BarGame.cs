using Egregore.Modules;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Server.Tests.Support;

/// <summary>A game whose module has only options and a report.</summary>
public sealed partial class BarGame : Game
{
    public override IReadOnlyList<Module> Modules => [new Bar()];

    [ServerModule(typeof(BarServer))]
    public sealed class Bar : Module;

    public sealed class BarServer : ServerModule
    {
        public override void ConfigureServices(IServiceCollection services) =>
            services.AddModuleOptions<BarOptions>("Bar");

        public override object Report(IServiceProvider services, int players, long nowMs) => new { Guests = players };
    }

    public sealed record BarOptions
    {
        public string Greeting { get; init; } = "Welcome";
    }
}
