namespace Egregore.EndToEnd.Tests;

[Trait("Suite", "Full")]
public sealed class MovingRowTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const string Join = """
        async () => {
          const world = (window.world = await (await import('/egregore.js')).join({ runtime: 'never' }));
          await world.putUpSigns();
          Object.assign(window, { moves: 0, others: 0, sign: world.signs.get(0) });
          world.sheeps.onChange((now, before) => (now && before ? moves++ : others++));
        }
        """;

    [Fact]
    public async Task Rows_keep_moving_when_dotnet_takes_over_and_when_a_prediction_opens_their_table()
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("Pasture", "tests/games"));
        await using var ada = await browser.VisitAsync(server.Address + "/health");
        await ada.Page.EvaluateAsync(Join);
        await MoveAsync();
        await ada.Page.EvaluateAsync("world.loadRuntime()");
        await MoveAsync();
        await ada.Page.EvaluateAsync("world.rename(7, 'Shaun')");
        await MoveAsync();

        // Each sheep was inserted once, and rows that have not changed are the same objects.
        Assert.Equal(100, await ada.EvaluateAsync<int>("others"));
        Assert.True(await ada.EvaluateAsync<bool>("sign !== undefined && sign === world.signs.get(0)"));

        async Task MoveAsync() => await ada.UntilAsync($"moves > {await ada.EvaluateAsync<int>("moves + 500")}");
    }
}
