using System.Net.Http.Json;
using Microsoft.Playwright;

namespace Egregore.EndToEnd.Tests;

/// <summary>A server whose arena has its village, and how a player gets about in it.</summary>
internal sealed class ArenaVillage : IDisposable
{
    private ArenaVillage(ServerProcess server)
    {
        Server = server;
        Operator = new HttpClient { BaseAddress = new Uri(server.Address) };
        Operator.DefaultRequestHeaders.Authorization = new("Bearer", server.Key);
    }

    public ServerProcess Server { get; }

    public HttpClient Operator { get; }

    public static async Task<ArenaVillage> StartAsync() =>
        new(await ServerProcess.StartAsync("--set", "Config:Village=on"));

    /// <summary>A JavaScript expression for an NPC in sight.</summary>
    public static string Npc(string name) => $"egregore.npcs().find((npc) => npc.name === `{name}`)";

    /// <summary>Walks around the well to the point that a JavaScript expression gives, and faces it.</summary>
    public static async Task WalkAsync(Player player, string place, double within)
    {
        await player.UntilAsync(place);
        await player.HoldAsync(
            "w",
            $$"""
            ((me, to) => {
              const [dx, dz] = [to.x - me.x, to.z - me.z];
              const isThere = Math.hypot(dx, dz) < {{within}};
              const toWell = Math.hypot(me.x, me.z);
              const isBlocked = !isThere && toWell < Math.min(4, Math.hypot(dx, dz)) && me.x * dx + me.z * dz < 0;
              const side = me.x * dz - me.z * dx < 0 ? -1 : 1;
              egregore.look(isBlocked ? Math.atan2(side * me.z, -side * me.x) : Math.atan2(-dx, -dz), 0);
              return isThere;
            })(egregore.position(), {{place}})
            """
        );
    }

    /// <summary>Walks to an NPC, talks and takes these options. If there are any, it then closes the box.</summary>
    public static async Task TalkAsync(Player player, string name, params string[] options)
    {
        var box = player.Page.Locator(".egregore-dialog");
        var prompt = player.Page.Locator("#near").Filter(new() { HasText = name });
        // The NPC may walk on before the key is down.
        for (var attempt = 0; attempt < 20 && !await box.Locator("header").IsVisibleAsync(); attempt++)
        {
            await WalkAsync(player, Npc(name), within: 2);
            if (!await prompt.IsVisibleAsync())
                continue;
            await player.Page.Keyboard.PressAsync("t");
            await box.WaitForAsync();
        }

        await Assertions.Expect(box.Locator("header")).ToContainTextAsync(name);
        foreach (var option in options)
        {
            var button = (await box.Locator("li").GetByText(option).ElementHandleAsync())!;
            await button.ClickAsync();
            await button.WaitForElementStateAsync(ElementState.Hidden);
        }
        if (options.Length > 0)
            await box.GetByText("Close").DispatchEventAsync("click");
    }

    /// <summary>Moves the time forward to an hour. A day lasts five minutes, which a busy machine can take.</summary>
    public async Task SetHourAsync(int hour) =>
        (await Operator.PostAsJsonAsync("api/call/set_hour", new { hour })).EnsureSuccessStatusCode();

    public void Dispose()
    {
        Operator.Dispose();
        Server.Dispose();
    }
}
