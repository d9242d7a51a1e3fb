using Egregore.Client;
using Egregore.Games;

namespace Egregore.EndToEnd.Tests;

/// <summary>Random values of every supported type, through both browser clients.</summary>
[Trait("Suite", "Full")]
public sealed class TypeTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const int Chests = 12;

    // Each copy passes through a row, a result and an event, and with .NET through a query.
    private const string Copy = """
        async (runtime) => {
          const world = (window.world = await (await import('/egregore.js')).join({ runtime }));
          while (world.chests.size < 12) await new Promise(requestAnimationFrame);
          for (const { slot } of [...world.chests]) {
            const found = new Promise((resolve) => world.onFound(resolve));
            const row = world.hasRuntime && slot % 2 ? world.peek('top', slot) : world.chests.get(['top', slot]);
            await world.put({ ...row, shelf: 'spare', slot: 0 });
            const { loot } = await found;
            const { chest } = await world.put({ ...world.chests.get(['spare', 0]), loot });
            await world.put({ ...chest, shelf: 'copy', slot });
            await world.take('spare', 0);
          }
        }
        """;

    [Theory]
    [InlineData("never")]
    [InlineData("first")]
    public async Task A_page_copies_values_unchanged(string runtime)
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("Hoard", "tests/games"));
        await using var ada = await browser.VisitAsync(server.Address + "/health");
        await AssertCopiesAsync(server.Address, () => ada.Page.EvaluateAsync(Copy, runtime));

        var twin = runtime == "never" ? "world.data.spells.get('twin')" : "world.lookup('twin')";
        Assert.Equal(
            """{"$type":"Combo","steps":[{"$type":"Sleep"},{"$type":"Heal","amount":1.5}],"last":null}""",
            await ada.EvaluateAsync<string>($"JSON.stringify({twin})")
        );
        Assert.Contains(
            "chest.loot.spell.$type must be one of Combo, Heal, Sleep, not \"Nap\".",
            await ErrorOfAsync("spell: { $type: 'Nap' }")
        );
        Assert.Contains("chest.loot.maps.byName must be a Map", await ErrorOfAsync("maps: { byName: {} }"));
        Assert.Contains("chest.loot.chain must be { rank, next }, not null.", await ErrorOfAsync("chain: null"));
        const string Large = "world.weigh(Array(6000).fill({ name: 'pebble', count: 2, tags: [] }))";
        Assert.Equal(12_000, await ada.EvaluateAsync<int>(Large));
        Assert.Empty(ada.Errors);

        Task<string> ErrorOfAsync(string change) =>
            ada.EvaluateAsync<string>(
                $"(async ([row]) => world.put({{ ...row, loot: {{ ...row.loot, {change} }} }}))"
                    + "(world.chests).catch(String)"
            );
    }

    /// <summary>Fills the shelf <c>top</c>, and checks that a client copies it to the shelf <c>copy</c>.</summary>
    internal static async Task AssertCopiesAsync(string server, Func<Task> copy, bool positionsFitFloats = false)
    {
        await using var client = await GameClient.JoinAsync(new Uri(server), new Hoard());
        var chests = Enumerable.Range(0, Chests).Select(new RandomValues(seed: 2, positionsFitFloats).Chest).ToArray();
        foreach (var chest in chests)
            await RunAsync(client.CallAsync(Hoard.Calls.Put(chest)));
        await RunAsync(copy());
        // An answer follows all earlier rows.
        await RunAsync(client.CallAsync(Hoard.Calls.Take("none", 0)));
        var table = client.Table<Hoard.Chest, (string, int)>();
        foreach (var chest in chests)
        {
            Assert.Equal(
                RandomValues.Print(chest with { Shelf = "copy" }),
                RandomValues.Print(table.Find(("copy", chest.Slot)))
            );
        }

        async Task RunAsync(Task task)
        {
            for (task = task.WaitAsync(TimeSpan.FromMinutes(3)); !task.IsCompleted; await Task.Delay(10))
                client.Update();
            await task;
        }
    }
}
