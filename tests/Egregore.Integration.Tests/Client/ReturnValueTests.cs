namespace Egregore.Client.Tests;

/// <summary>Return values of reducers, for a native client and for the host.</summary>
public sealed partial class ReturnValueTests
{
    [Fact]
    public async Task A_client_and_the_host_get_typed_values()
    {
        await using var server = await GameServer.StartAsync(() => new Greeter());
        await using var ada = await server.JoinAsync("Ada", new GameClientOptions { Direct = false });
        var greeting = ada.CallAsync(Greeter.Calls.Greet("Ada"));
        var rejected = ada.CallAsync(Greeter.Calls.Greet(""));
        await GameServer.UntilAsync(() => greeting.IsCompleted && rejected.IsCompleted, [ada]);

        Assert.Equal("Hello, Ada", await greeting);
        Assert.Equal("No name.", (await Assert.ThrowsAsync<ReducerRejectedException>(() => rejected)).Message);
        Assert.Equal("Hello, host", await server.Worlds.CallAsync(Greeter.Calls.Greet("host")));
    }

    public sealed partial class Greeter : Game
    {
        [Reducer]
        private string Greet(ReducerContext ctx, string name) =>
            name.Length > 0 ? $"Hello, {name}" : throw ctx.Reject("No name.");
    }
}
