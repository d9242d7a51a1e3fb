using Egregore.Server.Tests.Support;

namespace Egregore.Client.Tests;

public sealed partial class JoinEventTests
{
    [Fact]
    public async Task A_player_hears_the_event_of_its_own_join()
    {
        await using var server = await GameServer.StartAsync(() => new Porch());
        await using var client = await GameClient.JoinAsync(server.Address, new Porch(), new() { Direct = false });
        List<string> heard = [];
        client.On<Porch.Greeting>(greeting => heard.Add(greeting.Text));

        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        var knock = client.CallAsync(Porch.Calls.Knock());
        for (; !knock.IsCompleted; await Task.Delay(10, patience.Token))
            client.Update();

        Assert.Equal(["Welcome", "Come in"], heard);
    }

    [Fact]
    [Trait("Suite", "Full")]
    public async Task A_page_hears_it_too()
    {
        await using var server = await GameServer.StartAsync(() => new Porch());
        // The first request strips this whole assembly, which can take longer than a page waits.
        using var http = new HttpClient { Timeout = TimeSpan.FromMinutes(5) };
        await http.GetStringAsync(new Uri(server.Address, "_egregore/game.json"));

        var heard = await NodeScript.RunAsync<string[]>("test/join-event.mjs", server.Address);
        Assert.Equal(["Welcome", "Come in"], heard);
    }

    private sealed partial class Porch : Game
    {
        [Event]
        public partial record Greeting(string Text);

        protected override void OnJoin(ReducerContext ctx) => ctx.Emit(new Greeting("Welcome"), to: ctx.Sender);

        [Reducer]
        private void Knock(ReducerContext ctx) => ctx.Emit(new Greeting("Come in"));
    }
}
