using System.Net.Http.Json;
using Microsoft.Playwright;

namespace Egregore.EndToEnd.Tests;

/// <summary>A server whose arena has the village, with methods that move a player around in it.</summary>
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
    /// <remarks>The walk ends when the player is there, and the expression <paramref name="arrive"/> is true.</remarks>
    public static async Task WalkAsync(Player player, string target, double within, string arrive = "true")
    {
        await player.UntilAsync(target);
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
              return isThere && {{arrive}};
            })(egregore.position(), {{target}})
            """
        );
    }

    /// <summary>Walks to an NPC, talks and chooses these options. If there are any, it then closes the box.</summary>
    public static async Task TalkAsync(Player player, string name, params string[] options)
    {
        var box = player.Page.Locator(".egregore-dialog");
        await Assertions.Expect(box.Locator("header")).ToBeHiddenAsync();
        // The page presses the key while the prompt names the NPC, which could walk on during a round trip to the test.
        var talk = $$"""
            document.querySelector('#near:not([hidden])')?.textContent.includes(`{{name}}`)
              && (dispatchEvent(new KeyboardEvent('keydown', { key: 't', code: 'KeyT' })), true)
            """;
        await WalkAsync(player, Npc(name), within: 2, talk);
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

    /// <summary>
    /// Moves the time forward to an hour. A day lasts five minutes, and a test can take that long on a busy machine.
    /// </summary>
    public async Task SetHourAsync(int hour) =>
        (await Operator.PostAsJsonAsync("api/call/set_hour", new { hour })).EnsureSuccessStatusCode();

    public void Dispose()
    {
        Operator.Dispose();
        Server.Dispose();
    }
}
