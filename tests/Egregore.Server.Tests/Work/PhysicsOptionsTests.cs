using Egregore.Physics;
using Egregore.Physics.Tests;
using Egregore.Server.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Server.Tests.Work;

/// <summary>The options that a game gives to its <see cref="PhysicsModule"/>.</summary>
public sealed partial class PhysicsOptionsTests
{
    [Fact]
    [Trait("Suite", "Full")]
    public async Task The_server_computes_with_the_games_gravity()
    {
        var bodies = new Bench { Table = { [1] = Bench.At(1, 0, 50, 0) } };
        var game = new Yard { Physics = new(bodies, new() { Gravity = 3, Damping = 1 }) };
        await using var server = await TestServer.StartAsync(game: game);
        await server.WaitAsync(report => report.Modules["physics"].GetProperty("frames").GetInt32() > 0);
        var worlds = server.Server.Services.GetRequiredService<EgregoreWorlds>();
        Assert.Equal(-0.3f, await worlds.ReadAsync(_ => bodies.Commits[0].Bodies[0].Velocity.Y), 0.01f);
    }

    [Fact]
    public async Task An_invalid_option_ends_the_start()
    {
        var game = new Yard { Physics = new(new Bench(), new() { Gravity = float.NaN }) };
        var refused = await Assert.ThrowsAsync<EgregoreEnvironmentException>(() => TestServer.StartAsync(game: game));
        Assert.Equal("PhysicsModule: CascadeOptions.Gravity is NaN; it must be 0 to 100", refused.Message);
    }

    public sealed partial class Yard : Game
    {
        public PhysicsModule Physics { get; init; } = new(new Bench());

        public override IReadOnlyList<Module> Modules => [Physics];
    }
}
