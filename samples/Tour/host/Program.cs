using System.Security.Cryptography;
using Egregore.Modules;
using Egregore.Server.Access;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Tour;
using Tour.Host;

[assembly: ServerModule(typeof(Egregore.Helpers.HelpersServer))]
[assembly: ServerModule(typeof(Egregore.Content.Server.ContentServer))]
[assembly: ServerModule(typeof(TourServer))]

var game = new TourGame();
var key = new ApiKey("tour", RandomNumberGenerator.GetHexString(32, lowercase: true));
var data = Directory.CreateTempSubdirectory("egregore-tour-");

// The configuration is empty, so that no setting for the arena can open the tour to other machines.
var options = ServerOptions.Read(new ConfigurationBuilder().Build(), ServerModules.Of(game)) with
{
    Url = "http://127.0.0.1:0",
    ApiKeys = [key],
    DataFolder = data.FullName,
    GamePagesFolder = Path.Combine(Guides.Repository, "samples/Tour/wwwroot"),
    // A page holds one client, so a scene with two players runs them in frames.
    FrameAncestors = ["'self'"],
    // Datagrams would bypass the relay.
    Udp = false,
};

try
{
    using var relay = new Relay();
    using var stage = new Stage(relay, key);
    await using var server = await EgregoreServer.StartAsync(game, options, services =>
        services.AddSingleton(stage).AddLogging(log => log.SetMinimumLevel(LogLevel.Error))
    );
    stage.Server = server;
    relay.Start(server.Address);
    Console.WriteLine($"{relay.Address}#key={key.Secret}");
    await server.WaitForShutdownAsync();
}
finally
{
    data.Delete(recursive: true);
}
