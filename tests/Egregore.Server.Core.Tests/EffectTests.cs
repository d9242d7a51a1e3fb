using System.Net.Http.Json;
using Egregore.Internal;
using Egregore.Testing;
using Egregore.World;

namespace Egregore.Server.Core.Tests;

/// <summary>An effect runs after its commit until it has ended, and its outcome is applied exactly once.</summary>
public sealed partial class EffectTests
{
    private const string Url = "https://hooks.test/secret-path";

    private TestWorld _world = Start(new EffectOptions());

    private IEnumerable<string> Keys => _world.Http.Requests.Select(request => request.Headers["Idempotency-Key"]);

    private IEnumerable<string> Notes => _world.Rows<Shop.Note>().Select(note => note.Text);

    [Fact]
    public void The_result_comes_back_through_a_transaction_that_a_replay_repeats_without_the_effect()
    {
        _world.Http.Respond = _ => new TestResponse(200, "42");
        var ada = _world.Join("Ada");
        ada.Call(Shop.Calls.Buy("hat"));
        _world.Advance(seconds: 1);

        var note = Assert.Single(ada.Rows<Shop.Note>());
        Assert.Equal(("hat costs 42", ada.Id), (note.Text, note.Sender));
        _world.Restart();
        _world.Advance(seconds: 120);
        var request = Assert.Single(_world.Http.Requests);
        Assert.Equal(("POST", Url, """{"item":"hat"}"""), (request.Method, request.Url, request.Body));
        Assert.Matches("^[0-9a-f]{32}$", Keys.Single());
        Assert.Empty(_world.Log);
        AssertReplays();
    }

    [Fact]
    public void A_transaction_that_is_rejected_or_cannot_be_stored_starts_nothing()
    {
        var ada = _world.Join("Ada");
        Assert.Throws<ReducerRejectedException>(() => ada.Call(Shop.Calls.Buy("")));
        _world.IsDiskFull = true;
        Assert.Throws<InvalidOperationException>(() => ada.Call(Shop.Calls.Buy("hat")));
        _world.IsDiskFull = false;
        _world.Advance(seconds: 120);
        Assert.Empty(_world.Http.Requests);
    }

    [Fact]
    public void An_effect_does_not_wait_for_the_thread_pool_that_other_tests_use()
    {
        bool? isOnPool = null;
        _world.Http.Respond = _ =>
        {
            isOnPool = Thread.CurrentThread.IsThreadPoolThread;
            return new TestResponse(200);
        };

        _world.Call(Shop.Calls.Announce("a"));
        _world.Advance(seconds: 1);

        Assert.False(isOnPool);
    }

    [Fact]
    public void Retries_keep_the_key_and_back_off_also_over_a_restart()
    {
        List<long> times = [];
        _world.Http.Respond = _ =>
        {
            times.Add(_world.NowMs);
            return new TestResponse(times.Count < 6 ? 503 : 200);
        };
        _world.Call(Shop.Calls.Announce("a"));
        _world.AdvanceUntil(() => times.Count == 4);
        _world.Advance(seconds: 1);
        _world.Restart();
        _world.Advance(seconds: 600);

        Assert.Equal(6, times.Count);
        Assert.Single(Keys.Distinct());
        for (var i = 0; i < 5; i++)
            Assert.InRange(times[i + 1] - times[i], 750 << i, (1_000 << i) + 200);
        Assert.False(_world.World(null).Parts.Effects!.HasPending);
        Assert.DoesNotContain(_world.Log, line => line.Contains("secret-path", StringComparison.Ordinal));
    }

    [Fact]
    public void Retry_After_is_obeyed()
    {
        _world.Http.Respond = _ => new TestResponse(429) { Headers = { ["Retry-After"] = "90" } };
        _world.Call(Shop.Calls.Announce("a"));
        _world.Advance(seconds: 89);
        Assert.Single(_world.Http.Requests);
        _world.Advance(seconds: 2);
        Assert.Equal(2, _world.Http.Requests.Count);
    }

    [Fact]
    public void A_kill_at_any_moment_applies_the_result_exactly_once()
    {
        _world.Http.Respond = _ => new TestResponse(200, "7");
        var repeats = 0;
        for (var ms = 0; ms < 110; ms++)
        {
            var before = _world.Http.Requests.Count;
            _world.Call(Shop.Calls.Buy($"item {ms}"));
            _world.Advance(ms / 1_000.0);
            _world.Restart(downSeconds: 0.1);
            _world.Advance(seconds: 0.3);
            Assert.Equal(ms + 1, Notes.Count());
            Assert.Single(Keys.Skip(before).Distinct());
            repeats += _world.Http.Requests.Count - before - 1;
        }

        Assert.True(repeats > 0, "No kill fell between a request and its result.");
        Assert.Equal(110, Keys.Distinct().Count());
        AssertReplays();
    }

    [Fact]
    public void An_empty_room_credits_an_account_exactly_once_over_kills()
    {
        var world = new TestWorld<Bank>();
        for (var ms = 0; ms < 110; ms++)
        {
            world.Call(Bank.Calls.Pay(), room: "desk");
            world.Advance(ms / 1_000.0);
            world.Restart(downSeconds: 0.1);
            world.Advance(seconds: 0.5);
            Assert.Equal(ms + 1, Assert.Single(world.Rows<Bank.Wallet>()).Coins);
        }
    }

    [Fact]
    public void A_result_waits_for_a_full_disk_without_another_request()
    {
        _world.Http.Respond = _ =>
        {
            _world.IsDiskFull = true;
            return new TestResponse(200, "1");
        };
        _world.Call(Shop.Calls.Buy("hat"));
        _world.Advance(seconds: 70);
        _world.IsDiskFull = false;
        _world.Advance(seconds: 1);
        Assert.Equal(["hat costs 1"], Notes);
        Assert.Single(_world.Http.Requests);
    }

    [Theory]
    [InlineData(500, 3, "POST to hooks.test returned status 500")]
    [InlineData(404, 1, "POST to hooks.test returned status 404")]
    [InlineData(0, 3, "it took longer than 5 s")]
    public void The_last_failure_reaches_the_game(int status, int requests, string error)
    {
        _world.ExpectsExceptions = true;
        _world.Http.Respond = _ => status == 0 ? null : new TestResponse(status);
        _world.Call(Shop.Calls.Buy("hat"));
        _world.Advance(seconds: 300);
        Assert.Equal([$"hat: {error}"], Notes);
        Assert.Equal(requests, _world.Http.Requests.Count);
        Assert.Empty(_world.Call(FailedEffects.Calls.ListFailedEffects()));
        AssertReplays();
    }

    [Fact]
    public void An_effect_that_always_fails_is_reported_and_kept_until_the_operator_retries_it()
    {
        _world.ExpectsExceptions = true;
        _world.Http.Respond = _ => throw new HttpRequestException("Connection refused");
        _world.Call(Shop.Calls.Announce("a"), room: "den");
        _world.Advance(seconds: 1_800);
        Assert.Equal(12, _world.Http.Requests.Count);
        var key = Assert.Single(Keys.Distinct());
        Assert.Contains(
            $"Error: effect announce ({key}) failed on its last attempt, number 12: Connection refused. It is kept. "
                + "To try again: egregore call retry_effects --room den",
            _world.Log.Last(),
            StringComparison.Ordinal
        );

        _world.Restart();
        _world.Skip(TimeSpan.FromDays(400));
        Assert.Equal(
            $"announce {key}: Connection refused",
            Assert.Single(_world.Call(FailedEffects.Calls.ListFailedEffects(), "den"))
        );
        _world.Http.Respond = _ => new TestResponse(204);
        Assert.Equal(1, _world.Call(FailedEffects.Calls.RetryEffects(), "den"));
        _world.Advance(seconds: 1);
        Assert.Equal(Enumerable.Repeat(key, 13), Keys);
        Assert.Empty(_world.Call(FailedEffects.Calls.ListFailedEffects(), "den"));
    }

    [Fact]
    public void A_missing_setting_is_named_at_once()
    {
        _world.Config.Clear();
        _world.Call(Shop.Calls.Announce("a"));
        _world.Advance(seconds: 1);
        Assert.Contains("set Egregore:Config:Webhook", Assert.Single(_world.Log), StringComparison.Ordinal);
        Assert.Equal(1, _world.Call(FailedEffects.Calls.DiscardEffects()));
        Assert.Throws<ReducerRejectedException>(() => _world.Call(FailedEffects.Calls.RetryEffects("unknown")));
    }

    [Fact]
    public void A_result_that_the_game_cannot_apply_keeps_the_effect_and_does_not_count_as_a_failure()
    {
        _world.Http.Respond = _ => new TestResponse(200, "-1");
        _world.Call(Shop.Calls.Buy("hat"));
        _world.Advance(seconds: 120);
        Assert.Single(_world.Http.Requests);
        Assert.Empty(Notes);
        Assert.EndsWith(
            "its OnSuccess method failed (No such price.)",
            Assert.Single(_world.Call(FailedEffects.Calls.ListFailedEffects())),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Running_effects_are_bounded_and_no_failed_one_is_dropped()
    {
        _world = Start(new EffectOptions { RunningMax = 2 });
        _world.ExpectsExceptions = true;
        _world.Http.Respond = _ => null;
        for (var i = 0; i < 1_002; i++)
            _world.Call(Shop.Calls.Announce($"{i}"));
        _world.Advance(seconds: 29);
        Assert.Equal(2, _world.Http.Requests.Count);

        _world.Http.Respond = _ => new TestResponse(400);
        _world.Advance(seconds: 210);
        Assert.Equal(1_000, _world.Call(FailedEffects.Calls.DiscardEffects()));
        Assert.Equal(2, _world.Call(FailedEffects.Calls.DiscardEffects()));
        var large = Assert.Throws<ReducerRejectedException>(() =>
            _world.Call(Shop.Calls.Announce(new string('x', 13_000)))
        );
        Assert.Contains("the limit is 12288", large.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Each_post_of_an_attempt_has_a_key_of_its_own()
    {
        _world.Call(Shop.Calls.Twice());
        _world.Advance(seconds: 1);
        Assert.Equal([Keys.First(), Keys.First() + "-2"], Keys);
    }

    [Fact]
    public void A_version_that_lacks_a_pending_effect_is_refused()
    {
        var isNext = false;
        var world = new TestWorld(() => isNext ? new EmptyShop() : new Shop());
        world.Call(Shop.Calls.Announce("a"));
        isNext = true;
        var refusal = Assert.Throws<SchemaRefusedException>(() => world.Restart());
        Assert.Contains("Announce has 1 scheduled call", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_log_line_names_the_room_the_player_and_its_source_and_cannot_be_forged()
    {
        var ada = _world.Join("Ada", room: "den");
        _world.Http.Respond = _ => new TestResponse(200, "1");
        ada.Call(Shop.Calls.Buy("hat\nError: forged"));
        _world.Advance(seconds: 1);
        Assert.Equal(
            [
                $"Information: room den, player {ada.Id} (Ada), buy: buys hat Error: forged",
                $"Warning: room den, player {ada.Id} (Ada), price: attempt 1",
            ],
            _world.GameLog
        );
    }

    [Fact]
    public void A_flood_of_log_lines_is_cut_and_counted()
    {
        _world.Call(Shop.Calls.Flood(5_000));
        _world.Advance(seconds: 1);
        _world.Call(Shop.Calls.Flood(1));
        Assert.Equal(
            [
                "Warning: room main: 4000 lines were dropped, because the game logs more than 100 a second",
                "Error: room main, player none, flood: " + new string('x', 2_000),
            ],
            _world.GameLog.TakeLast(2)
        );
    }

    private static TestWorld<Shop> Start(EffectOptions options) =>
        new(options: new() { Server = new() { Effects = options } }) { Config = { ["Webhook"] = Url } };

    private void AssertReplays()
    {
        var requests = _world.Http.Requests.Count;
        var report = JournalReplay.Run(WorldDefinition.Of(new Shop()), _world.Journal(""));
        Assert.True(report is { IsEqual: true, Transactions: > 1 }, string.Join('\n', report.Mismatches));
        Assert.Equal(requests, _world.Http.Requests.Count);
    }

    public sealed partial class EmptyShop : Game;

    public sealed partial class Bank : Game
    {
        private static readonly PeerId Ada = new(1, 2);

        [Table(Scope = Scope.Account)]
        public partial record Wallet([Key] PeerId Player, int Coins);

        [Effect(OnSuccess = nameof(Paid))]
        private async Task Pay(EffectContext ctx) => await ctx.Http.PostAsync(Url, null);

        private void Paid(ReducerContext ctx) => Wallets.Put(new(Ada, (Wallets.Find(Ada)?.Coins ?? 0) + 1));
    }

    public sealed partial class Shop : Game
    {
        [Table]
        public partial record Note([Key(Auto = true)] int Id, string Text, PeerId Sender);

        [Reducer(Predicted = true)]
        private void Buy(ReducerContext ctx, string item)
        {
            ctx.Log.Info($"buys {item}");
            ctx.Start(Calls.Price(item));
            if (item.Length == 0)
                throw ctx.Reject("Buy what?");
        }

        [Reducer]
        private void Flood(ReducerContext ctx, int lines)
        {
            var text = new string('x', 3_000);
            for (var i = 0; i < lines; i++)
                ctx.Log.Error(text);
        }

        [Effect]
        private static async Task Announce(EffectContext ctx, string text) =>
            await ctx.Http.PostAsJsonAsync(ctx.Config["Webhook"], new { text });

        [Effect]
        private async Task Twice(EffectContext ctx)
        {
            await Announce(ctx, "one");
            await Announce(ctx, "two");
        }

        [Effect(OnSuccess = nameof(Priced), OnFailure = nameof(Unpriced), Attempts = 3, TimeoutSeconds = 5)]
        private async Task<int> Price(EffectContext ctx, string item)
        {
            ctx.Log.Warning($"attempt {ctx.Attempt}");
            var response = await ctx.Http.PostAsJsonAsync(ctx.Config["Webhook"], new { item });
            return await response.Content.ReadFromJsonAsync<int>();
        }

        private void Priced(ReducerContext ctx, string item, int price) =>
            Notes.Insert(new(0, price < 0 ? throw ctx.Reject("No such price.") : $"{item} costs {price}", ctx.Sender));

        private void Unpriced(ReducerContext ctx, string item, string error) =>
            Notes.Insert(new(0, $"{item}: {error}", ctx.Sender));
    }
}
