using System.Diagnostics;
using System.Net.WebSockets;
using System.Text.RegularExpressions;
using Microsoft.Playwright;

namespace Egregore.EndToEnd.Tests;

/// <summary>Follows docs/guides/edit-loop.md with a game from the packages, which has a non-durable table.</summary>
[Trait("Suite", "Full")]
public sealed class EditLoopTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const string World = "window.egregoreDev?.world";
    private const string Panel = "(document.querySelector('egregore-dev')?.shadowRoot.textContent ?? '')";

    private const string Rules = """
        using Egregore;

        public sealed partial class MyGame : Game
        {
            [Table(Durable = false)]
            public partial record Mark([Key(Auto = true)] int Id, int Value);

            [Table]
            public partial record Purse([Key] PeerId Player, int Gold);

            public override int? GraceSeconds => 15;

            protected override IMotion Motion => new TopDown { Speed = 8, Width = 40, Height = 40 };

            protected override void OnJoin(ReducerContext ctx) => Purses.Put(new(ctx.Sender, 7));

            protected override void OnLeave(ReducerContext ctx) => Purses.Put(new(ctx.Sender, -1));

            [Reducer]
            private void Add(ReducerContext ctx, int divisor) => Marks.Insert(new(0, 100 / divisor));
        }
        """;

    private const string Page = """
        import { join } from './egregore.js';
        await join({ name: new URLSearchParams(location.search).get('name') });
        """;

    [Fact]
    public async Task Edits_keep_the_round_and_their_problems_appear_on_the_page()
    {
        using var maker = new Maker();
        using var dev = await StartAsync(maker);
        await dev.WaitForOutputAsync("Watching");
        await using var ada = await browser.PlayAsync(maker.Address, "Ada");
        await ada.UntilAsync($"{World}?.hasRuntime");
        await ada.EvaluateAsync<object>($"{World}.add(1)");
        await ada.EvaluateAsync<object>($"{World}.move({{ x: 127 }})");
        var start = await ada.EvaluateAsync<double>($"{World}.me.x");
        await ada.UntilAsync($"{World}.me.x > {start} + 2");
        await ada.EvaluateAsync<object>($"{World}.move({{}})");

        // The page keeps its state. With the old motion, the server would refuse it.
        await ada.EvaluateAsync<bool>("window.isOld = true");
        await ApplyAsync("Speed = 8", "Speed = 1");
        await ada.UntilAsync($"window.isOld && {World}.purses.size === 1");
        await ApplyAsync("100 / divisor", "200 / divisor");
        Assert.True(await ada.EvaluateAsync<bool>("window.isOld"));
        await ada.EvaluateAsync<object>($"{World}.add(1)");
        await HasMarksAsync("1:100,2:200");
        Assert.True(await ada.EvaluateAsync<double>($"{World}.me.x") > start + 2);

        // A compile error, and then an exception. The old rules run meanwhile.
        await EditAsync("200 / divisor", "200 / divsor");
        await ada.UntilAsync($"/CS0103.*divsor.*MyGame.cs:20/s.test({Panel})");
        await ada.ScreenshotAsync("compile-error");
        await ada.EvaluateAsync<object>($"{World}.add(2)");
        await ApplyAsync("200 / divsor", "300 / divisor");
        Assert.Equal("", await ada.EvaluateAsync<string>(Panel));
        await ada.EvaluateAsync<object>($"{World}.add(0).catch(() => {{}})");
        await ada.UntilAsync($"/DivideByZeroException.*MyGame.cs:20.*300 . divisor/s.test({Panel})");

        // Rules that compile, but cannot start.
        await EditAsync("GraceSeconds => 15", "GraceSeconds => -15");
        await ada.UntilAsync($"/cannot start.*GraceSeconds/s.test({Panel}) && {World}.status === 'live'");
        await ApplyAsync("GraceSeconds => -15", "GraceSeconds => 15");

        // A new file needs MSBuild. New fields keep all rows.
        var more = Path.Combine(maker.Game, "More.cs");
        await UntilAppliedAsync(() => File.WriteAllTextAsync(more, "static class More { public const int N = 5; }"));
        await UntilAppliedAsync(async () =>
        {
            await EditAsync("int Gold)", "int Gold, int Gems = More.N)");
            // On a slow machine, the notice fades before .NET has started again.
            await ada.UntilAsync($"/Stored rows.*purses.*gems/is.test({Panel})");
        });
        await ApplyAsync("int Value)", "int Value, int Extra = 0)");
        await HasMarksAsync("1:100,2:200,3:100");

        // A change that would lose rows waits for the maker's consent.
        await EditAsync("int Gold, int Gems = More.N", "long Gold, bool IsRich = false");
        await ada.UntilAsync($"/do not fit.*purses/is.test({Panel})");
        await ada.ScreenshotAsync("schema-refused");
        await HasMarksAsync("1:100,2:200,3:100");
        ada.Page.Dialog += (_, prompt) => _ = prompt.AcceptAsync(PlayersLink(dev));
        await ada.Page.GetByRole(AriaRole.Button, new() { Name = "Start with empty data" }).ClickAsync();
        await ada.UntilAsync($"{World}?.purses.get({World}.self)?.isRich === false && {World}.marks.size === 0");
        Assert.True(File.Exists(Path.Combine(maker.Game, "data/before-reset/world.db")));

        Task HasMarksAsync(string marks) =>
            ada.UntilAsync($"[...{World}.marks].map((mark) => mark.id + ':' + mark.value).sort().join() === '{marks}'");

        Task EditAsync(string from, string to) =>
            maker.ChangeAsync("MyGame.cs", text => text.Replace(from, to, StringComparison.Ordinal));

        Task ApplyAsync(string from, string to) => UntilAppliedAsync(() => EditAsync(from, to));

        async Task UntilAppliedAsync(Func<Task> edit)
        {
            var rules = await ada.EvaluateAsync<int>("egregoreDev.rules");
            await edit();
            await ada.UntilAsync(
                $"window.egregoreDev?.rules > {rules} && {World}?.hasRuntime && {World}.status === 'live'"
            );
        }
    }

    [Fact]
    public async Task Players_play_side_by_side_with_bots_and_outlast_a_breakpoint()
    {
        using var maker = new Maker();
        using var dev = await StartAsync(maker);
        await dev.WaitForOutputAsync("Watching");
        await using var all = await browser.VisitAsync(
            PlayersLink(dev).Replace("#", "?players=3&room=one#", StringComparison.Ordinal)
        );
        const string Worlds = "Array.from(frames, (frame) => frame.egregoreDev?.world)";
        await all.UntilAsync(
            $"{Worlds}.filter((world) => world?.players.length === 3 && world.room === 'one').length === 3"
        );

        await all.Page.GetByLabel("Lines").SelectOptionAsync("overseas");
        await all.UntilAsync($"{Worlds}.every((world) => world.latencyMs > 100)");
        await all.Page.GetByLabel("Lines").SelectOptionAsync("");
        await all.Page.GetByLabel("Delay").Nth(1).FillAsync("600");
        await all.Page.GetByLabel("Bots").FillAsync("2");
        await all.Page.GetByLabel("Bots").BlurAsync();
        await all.UntilAsync($"{Worlds}[1].latencyMs > 400 && {Worlds}[0].latencyMs < 400");
        await all.UntilAsync($"{Worlds}[0].purses.size === 5");
        await all.ScreenshotAsync("side-by-side");
        await all.Page.GetByLabel("Bots").FillAsync("0");
        await all.Page.GetByLabel("Bots").BlurAsync();
        await all.UntilAsync($"{Worlds}[0].purses.filter((purse) => purse.gold < 0).length === 2");

        // A debugger stops all threads, for longer than the grace period. Nobody may have left afterwards.
        var process = Regex.Match(dev.Output, @"process (\d+)").Groups[1].Value;
        await Process.Start("kill", ["-STOP", process]).WaitForExitAsync();
        await all.UntilAsync($"{Worlds}.every((world) => world.status === 'connecting')");
        await Task.Delay(TimeSpan.FromSeconds(15));
        await Process.Start("kill", ["-CONT", process]).WaitForExitAsync();
        await all.UntilAsync($"{Worlds}.every((world) => world.status === 'live' && world.players.length === 3)");
        await all.EvaluateAsync<object>($"{Worlds}[0].add(1)");
        Assert.Equal(2, await all.EvaluateAsync<int>($"{Worlds}[0].purses.filter((purse) => purse.gold < 0).length"));
        Assert.DoesNotContain("anti-cheat", dev.Output, StringComparison.Ordinal);

        // Another site can neither read errors nor reset the data.
        using var socket = new ClientWebSocket();
        socket.Options.SetRequestHeader("Origin", "https://evil.example");
        var address = new Uri($"ws{maker.Address[4..]}/_egregore/dev/socket");
        var refusal = await Assert.ThrowsAsync<WebSocketException>(() => socket.ConnectAsync(address, default));
        Assert.Contains("403", refusal.Message, StringComparison.Ordinal);
    }

    private static string PlayersLink(MakerCommand dev) => Regex.Match(dev.Output, @"http\S+players\.html\S+").Value;

    private static async Task<MakerCommand> StartAsync(Maker maker)
    {
        await maker.NewGameAsync();
        await maker.ChangeAsync("MyGame.cs", _ => Rules);
        await maker.ChangeAsync("wwwroot/main.js", _ => Page);
        maker.Variables["Egregore__Url"] = maker.Address;
        return maker.Start("run", "--launch-profile", "dev");
    }
}
