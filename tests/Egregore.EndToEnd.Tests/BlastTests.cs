using System.Globalization;
using System.Net.Http.Json;
using System.Text.Json;
using Egregore.Lend.Tests;
using Egregore.Protocol;
using Xunit.Abstractions;

namespace Egregore.EndToEnd.Tests;

/// <summary>
/// Helpers compute a blast's debris: first a tab on /lend and a program, then helpers that die, lie, stall and flood.
/// </summary>
[Collection(nameof(Alone))]
[Trait("Suite", "Full")]
public sealed class BlastTests(BrowserFixture browser, ITestOutputHelper output)
    : IClassFixture<BrowserFixture>,
        IDisposable
{
    private const int StallMs = 5_000;

    // The highest body handle, which grows with new rubble. The body count may not, since old bodies are evicted.
    private const string LastHandle = "Math.max(0, ...window.egregore.bodies().map(body => body.handle))";

    private readonly HttpClient _http = new();

    public void Dispose() => _http.Dispose();

    [Fact]
    public Task Helpers_compute_a_blast_despite_others_that_die_lie_stall_or_flood() => PlayAsync();

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task No_frame_waits_for_a_helper_that_stalls() =>
        Assert.InRange(await PlayAsync(), 0, (StallMs / 2) - 1);

    /// <summary>Returns the longest delay of a frame beside the faulty helpers, in milliseconds.</summary>
    private async Task<long> PlayAsync()
    {
        using var server = await ServerProcess.StartAsync();
        _http.BaseAddress = new Uri(server.Address);
        _http.DefaultRequestHeaders.Authorization = new("Bearer", server.Key);
        // Software rendering would use the cores that are being lent.
        await using var ada = await browser.OpenAsync(server.Address, "Ada");
        await using var lend = await browser.LendAsync(server.Address);
        using var machine = CommandProcess.Lend(server.Address, "--cores", "1", "--busy", "100", "--name", "machine");
        await WaitAsync(work => Stat(work, "parked") >= 2, "two helpers to park");

        // The server builds trust in its helpers: it checks their first answers by computing them twice.
        await RestAsync(await BlastAsync(ada, 5.0));

        // The share of answers and frames that come in time depends on the machine, so it is only printed.
        // CascadeTests and the work simulation assert it on a virtual clock.
        var before = await WorkAsync();
        await BlastAsync(ada, 0.4, wide: true);
        var (awake, _) = await RestAsync(await BlastAsync(ada, 1.4));
        var after = await WorkAsync();
        PrintLateFrames(before, after, $"of a blast with {awake} bodies");
        var (helped, transactor) = AnswersBetween(before, after);
        output.WriteLine($"{helped} answers by helpers, {transactor} by the server");
        Assert.True(helped > 0, $"no helper answered\n{after}");
        Assert.True(
            Helpers(after, "helpers").EnumerateArray().Sum(helper => helper.GetProperty("credits").GetDouble()) > 0,
            "nobody was paid"
        );

        // Now add the faulty helpers.
        using var stop = new CancellationTokenSource();
        await using var liar = await LyingHelper.JoinAsync(new Uri(server.Address), "liar");
        await using var slow = await LyingHelper.JoinAsync(new Uri(server.Address), "slow");
        await using var flood = await LyingHelper.JoinAsync(new Uri(server.Address), "flood");
        await liar.TryKernelsAsync();
        Task[] others =
        [
            RunAsync(liar, (helper, task) => helper.AnswerWrongAsync(task), stop.Token),
            RunAsync(
                slow,
                async (helper, task) =>
                {
                    await Task.Delay(StallMs, stop.Token);
                    helper.Answer(task.Lease, [0], 1, park: 1);
                },
                stop.Token
            ),
            RunAsync(
                flood,
                (helper, task) =>
                {
                    for (var i = 0; i < 50; i++)
                    {
                        helper.Send(
                            Kind.WorkFailure,
                            new WorkFailure
                            {
                                Lease = task.Lease,
                                Code = WorkFault.Declined,
                                Park = (byte)(i == 0 ? 1 : 0),
                            }
                        );
                    }
                    return Task.CompletedTask;
                },
                stop.Token
            ),
        ];
        await BlastAsync(ada, 1.5);
        var last = await BlastAsync(ada, 3.7);
        machine.Kill();
        var (_, lateNow) = await RestAsync(last);
        var end = await WorkAsync();
        // A ban takes four wrong answers, and one blast may not give the liar that many tasks.
        for (var i = 0; i < 12 && !IsBanned(end, "liar"); i++)
        {
            lateNow = Math.Max(lateNow, (await RestAsync(await BlastAsync(ada, 4.6 + (0.8 * i)))).LateMs);
            end = await WorkAsync();
        }

        PrintLateFrames(after, end, "with helpers that die, lie, stall and flood");
        Assert.True(IsBanned(end, "liar"), $"the liar is not banned\n{end}");
        Assert.Contains(Helpers(end, "refused").EnumerateArray(), refusal =>
            Text(refusal, "name") == "flood" && Text(refusal, "reason").Length > 0
        );
        await stop.CancelAsync();
        await Task.WhenAll(others);
        // Each helper was told the reason, and none was paid for wrong, late or repeated results.
        Assert.True(
            liar.Reputation is { BannedMs: > 0, Reason.Length: > 0 },
            $"the liar was told '{liar.Reputation.Reason}'"
        );
        Assert.Contains(liar.Receipts, receipt => receipt is { Verdict: WorkVerdict.Wrong, Text.Length: > 0 });
        Assert.Equal(0, liar.Receipts.Sum(receipt => receipt.Credits));
        Assert.All(slow.Receipts.Concat(flood.Receipts), receipt =>
            Assert.True(receipt.Credits == 0 || receipt.Verdict == WorkVerdict.Accepted)
        );

        // The page has the same bodies as the server, and they are at rest.
        await ada.UntilAsync(
            "window.egregore.bodies().length > 100 && window.egregore.bodies().every(body => !body.awake && "
                + "Number.isFinite(body.x) && body.y > 0)"
        );
        Assert.Empty(ada.Errors);
        Assert.Empty(lend.Errors);
        return lateNow;
    }

    private void PrintLateFrames(JsonElement before, JsonElement after, string label)
    {
        var (frames, late) = FramesBetween(before, after);
        output.WriteLine($"{late} of {frames} frames {label} were late");
    }

    private static (long Helped, long Transactor) AnswersBetween(JsonElement before, JsonElement after) =>
        (
            Physics(after, "byHelpers") - Physics(before, "byHelpers"),
            Physics(after, "byServer") - Physics(before, "byServer")
        );

    private static (long Frames, long Late) FramesBetween(JsonElement before, JsonElement after) =>
        (
            Physics(after, "frames") - Physics(before, "frames"),
            Physics(after, "framesLate") - Physics(before, "framesLate")
        );

    private static bool IsBanned(JsonElement work, string name) =>
        Helpers(work, "helpers")
            .EnumerateArray()
            .Any(helper => Text(helper, "name") == name && helper.GetProperty("bannedSeconds").GetDouble() > 0)
        || Helpers(work, "refused")
            .EnumerateArray()
            .Any(refusal => Text(refusal, "name") == name && Text(refusal, "verdict") == "Banned");

    private static async Task RunAsync(
        LyingHelper helper,
        Func<LyingHelper, WorkAssign, Task> answer,
        CancellationToken stop
    )
    {
        try
        {
            helper.Park(1);
            while (!stop.IsCancellationRequested)
                await answer(helper, await helper.TaskAsync().WaitAsync(stop));
        }
        catch (Exception e)
            when (e
                    is OperationCanceledException
                        or InvalidOperationException
                        or IOException
                        or System.Net.WebSockets.WebSocketException
            )
        {
            // The helper was disconnected, or the test is over.
        }
    }

    /// <summary>
    /// Aims, blasts, and waits until the page has the rubble. If there is nothing left to blast, it aims a little
    /// further round and down. Returns the number of physics frames before the blast.
    /// </summary>
    private async Task<long> BlastAsync(Player player, double yaw, bool wide = false)
    {
        var frames = Physics(await WorkAsync(), "frames");
        var before = await player.EvaluateAsync<int>(LastHandle);
        // Hold the key until the rubble appears, however long the tab's next frame takes.
        if (wide)
            await player.Page.Keyboard.DownAsync("Shift");
        try
        {
            for (var i = 0; i < 12; i++)
            {
                // Both inputs take effect in the same frame.
                var look = string.Create(CultureInfo.InvariantCulture, $"{yaw + (0.5 * i)}, {-0.2 - (0.1 * i)}");
                await player.EvaluateAsync<JsonElement?>(
                    $"(window.egregore.look({look}), window.egregore.act('blast'))"
                );
                for (var waited = 0; waited < 50; waited++)
                {
                    if (await player.EvaluateAsync<int>(LastHandle) > before)
                        return frames;
                    await Task.Delay(100);
                }
            }
        }
        finally
        {
            if (wide)
                await player.Page.Keyboard.UpAsync("Shift");
        }

        Assert.Fail($"no blast around {yaw} made rubble");
        return frames;
    }

    /// <summary>
    /// Waits until bodies have moved since the given frame count, and all are asleep. Returns the peak number of awake
    /// bodies, and the longest frame delay.
    /// </summary>
    private async Task<(long Awake, long LateMs)> RestAsync(long frames)
    {
        long awake = 0,
            late = 0;
        await WaitAsync(
            work =>
            {
                awake = Math.Max(awake, Physics(work, "awake"));
                late = Math.Max(late, Physics(work, "lateMs"));
                return Physics(work, "frames") > frames && Physics(work, "awake") == 0;
            },
            "all bodies to sleep"
        );
        return (awake, late);
    }

    private async Task WaitAsync(Func<JsonElement, bool> that, string label)
    {
        var work = await WorkAsync();
        for (var i = 0; !that(work); i++)
        {
            Assert.True(i < 300, $"waited 90 s for {label}\n{work}");
            await Task.Delay(300);
            work = await WorkAsync();
        }
    }

    private Task<JsonElement> WorkAsync() => _http.GetFromJsonAsync<JsonElement>("api/modules");

    private static JsonElement Helpers(JsonElement work, string name) => work.GetProperty("helpers").GetProperty(name);

    private static long Stat(JsonElement work, string name) => Helpers(work, "stats").GetProperty(name).GetInt64();

    private static long Physics(JsonElement work, string name) =>
        work.GetProperty("physics").GetProperty(name).GetInt64();

    private static string Text(JsonElement element, string name) => element.GetProperty(name).GetString() ?? "";
}
