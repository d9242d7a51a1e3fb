using System.Text.RegularExpressions;
using Egregore.Content;
using Egregore.Helpers;
using Egregore.Modules;
using Egregore.Npcs;
using Egregore.Payments;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Server.Tests.Support;

/// <summary>One route of a server.</summary>
internal sealed record ServerRoute(HttpMethod Method, RouteEndpoint Endpoint)
{
    /// <summary>Starts a server with every module that has routes.</summary>
    public static Task<TestServer> StartServerAsync(Func<ServerOptions, ServerOptions>? change = null)
    {
        // Nothing listens there.
        var configuration = new ConfigurationBuilder()
            .AddInMemoryCollection([new("Prose:Url", "http://127.0.0.1:9")])
            .Build();
        return TestServer.StartAsync(
            options => (change?.Invoke(options) ?? options) with { Configuration = configuration },
            game: new AllRoutesGame(),
            configure: services =>
                services.AddSingleton(all => new BlastDemo(all.GetRequiredService<WorkService>(), new FastTime()))
        );
    }

    public static ServerRoute[] Of(TestServer server) =>
        [
            .. server
                .Server.Services.GetRequiredService<EndpointDataSource>()
                .Endpoints.OfType<RouteEndpoint>()
                .Select(endpoint => new ServerRoute(
                    new(endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods.Single() ?? "GET"),
                    endpoint
                )),
        ];

    /// <summary>A path that matches it.</summary>
    public string Path => Regex.Replace(Endpoint.RoutePattern.RawText!, "{.*?}", "1");

    public HttpRequestMessage Request(string json = "{}") =>
        new(Method, Path)
        {
            Content = Method == HttpMethod.Get ? null : new StringContent(json, null, "application/json"),
        };

    public override string ToString() => $"{Method} {Endpoint.RoutePattern.RawText!.TrimEnd('/')}";

    /// <summary>Its timestamps run far too fast, so that the demonstration of a blast ends after one frame.</summary>
    private sealed class FastTime : TimeProvider
    {
        public override long TimestampFrequency => 1_000;
    }
}

internal sealed partial class AllRoutesGame : Game
{
    public override int SaveSlots => 1;

    public override IReadOnlyList<Module> Modules =>
        [new PaymentsModule(), new NpcsModule(), new ContentModule(), new ContentRoutes()];

    protected override IMotion Motion => new TopDown();
}

/// <summary>Stands in for the content package, which names its server module in the game's assembly.</summary>
[ServerModule("Egregore.Content.Server.ContentServer, Egregore.Content.Server")]
internal sealed partial class ContentRoutes : Module;
