using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text.Json;
using Egregore.EndToEnd.Tests;
using Egregore.Protocol;
using Egregore.Server.Sqlite;
using Egregore.Tasks.Work;

namespace Egregore.Lend.Tests;

/// <summary>
/// A real server process, killed and started again: trusted helpers stay trusted, banned ones stay banned, and
/// no credits are lost or created.
/// </summary>
[Trait("Suite", "Full")]
public sealed class RestartTests
{
    private const string Secret = "a-secret-of-the-tests-of-restarts";
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task Trust_bans_and_balances_outlive_a_killed_server()
    {
        var environment = new Dictionary<string, string> { ["EGREGORE_API_KEYS"] = "tests=" + Secret };
        using var server = await ServerProcess.StartAsync(environment);
        using var http = new HttpClient { BaseAddress = new Uri(server.Address) };
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", Secret);
        var kernel = await UploadAsync(http);
        using var liarsKey = EcdsaP256.Create();
        using var honestKey = EcdsaP256.Create();

        string reason;
        await using (var liar = await LyingHelper.JoinAsync(new Uri(server.Address), "liar", liarsKey))
        {
            for (uint i = 0; liar.Reputation.BannedMs == 0; i++)
            {
                Assert.True(i < 20, "banned within twenty lies");
                liar.Park(1);
                var running = SubmitAsync(http, kernel, 1_000 + i);
                await liar.AnswerWrongAsync(await liar.TaskAsync(), park: 0);
                await running;
                await liar.WaitForReputationAsync(reputation => reputation.Kernels.Any(known => known.Wrong > i));
            }

            reason = liar.Reputation.Reason;
        }

        var honest = await LyingHelper.JoinAsync(new Uri(server.Address), "honest", honestKey);
        // Runs until the helper is trusted and the state has then been saved twice. The second save includes all of it.
        var walPath = Path.Combine(server.DataPath, "work.db-wal");
        var (written, times) = (DateTime.MinValue, 0);
        var deadline = DateTime.UtcNow + WaitTimeout;
        for (uint i = 0; times < 2; i++)
        {
            Assert.True(
                DateTime.UtcNow < deadline,
                $"not trusted and saved in time; sampled {honest.Reputation.Kernels.FirstOrDefault()?.Sampled}, "
                    + $"written {times} times"
            );
            await ComputeAsync(honest, http, kernel, 5_000 + i);
            if (honest.Reputation.Kernels is not [{ Sampled: < 1_000 }] || honest.Reputation.Balance == 0)
                continue;
            if (File.GetLastWriteTimeUtc(walPath) is var now && now != written)
                (written, times) = (now, times + 1);
        }

        await server.KillAsync();
        await honest.DisposeAsync();

        // The stored balances add up.
        byte[] bytes;
        using (var store = new SqliteValueStore(Path.Combine(server.DataPath, "work.db")))
            bytes = store.Read()!;
        var credits = new WorkCredits();
        Assert.Null(StandingFile.Read(bytes, new(new(), credits, new Random(1), _ => { }), credits, 1, unixUs: 0));
        var balance = credits.BalanceOf(PeerId.FromPublicKey(honestKey.PublicKey.Span));
        Assert.True(balance > 0, "it was paid");

        await server.RestartAsync();
        Assert.Equal(kernel, await UploadAsync(http));
        var refused = await Assert.ThrowsAsync<InvalidOperationException>(() =>
            LyingHelper.JoinAsync(new Uri(server.Address), "liar", liarsKey)
        );
        Assert.Contains("banned", refused.Message, StringComparison.Ordinal);
        Assert.Contains(reason, refused.Message, StringComparison.Ordinal);

        await using var back = await LyingHelper.JoinAsync(new Uri(server.Address), "honest", honestKey);
        var reputation = await back.WaitForReputationAsync(reputation => reputation.Kernels.Length > 0);
        Assert.Equal(balance, reputation.Balance);
        Assert.InRange(reputation.Kernels[0].Sampled, 1, 999);
        Assert.True(reputation.Kernels[0].Accepted >= 10, "what it did before counts");
        await ComputeAsync(back, http, kernel, 9_000);
        await back.WaitForReputationAsync(now => now.Balance > balance);
    }

    private static async Task ComputeAsync(LyingHelper helper, HttpClient http, string kernel, uint times)
    {
        helper.Park(1);
        var running = SubmitAsync(http, kernel, times);
        await helper.AnswerAsync(await helper.TaskAsync(), park: 0);
        await running;
        var accepted = helper.Reputation.Kernels.FirstOrDefault()?.Accepted ?? 0;
        await helper.WaitForReputationAsync(reputation =>
            reputation.Kernels.Length > 0 && reputation.Kernels[0].Accepted > accepted
        );
    }

    private static async Task<string> UploadAsync(HttpClient http)
    {
        using var module = new ByteArrayContent(
            await File.ReadAllBytesAsync(Path.Combine(AppContext.BaseDirectory, "Kernels", "probe.wasm"))
        );
        module.Headers.ContentType = new MediaTypeHeaderValue("application/wasm");
        using var reply = await http.PostAsync("api/kernels?name=probe&class=simulated", module);
        Assert.True(reply.IsSuccessStatusCode, await reply.Content.ReadAsStringAsync());
        return (await reply.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("hash").GetString()!;
    }

    private static async Task SubmitAsync(HttpClient http, string kernel, uint times)
    {
        using var reply = await http.PostAsJsonAsync(
            "api/tasks",
            new
            {
                kernel,
                input = Convert.ToBase64String(ProbeKernel.Loop(times)),
                deadlineMs = 20_000,
            }
        );
        Assert.True(reply.IsSuccessStatusCode, await reply.Content.ReadAsStringAsync());
    }
}
