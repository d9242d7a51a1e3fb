using System.Text.Json;
using Egregore.Hosts;
using Egregore.Protocol;

namespace Egregore.Server.Core.Tests;

public sealed partial class DeviceServerTests
{
    public enum Style
    {
        Still,
        Replicated,
        Rollback,
    }

    public static TheoryData<Style> Styles => [.. Enum.GetValues<Style>()];

    [Theory]
    [MemberData(nameof(Styles))]
    public void A_call_waits_for_its_commit_and_runs_once_across_hosts(Style style)
    {
        var device = Open(style);
        var bob = device.World.Join("Bob", TestDevice.Room);
        device.IsStalled = true;
        var waiting = bob.BeginCall(Camp.Calls.Write("one"));
        device.World.Advance(seconds: 120);
        Assert.False(waiting.IsDone);
        device.IsStalled = false;
        waiting.Wait();

        device.IsStalled = true;
        var lost = bob.BeginCall(Camp.Calls.Write("two"));
        device.World.Advance(seconds: 1);
        device.Start(bob.Id);
        lost.Wait();
        device.World.Advance(seconds: 1);
        Assert.Equal(["one", "two"], bob.Rows<Camp.Note>().Select(note => note.Text));
        Assert.Equal(2, Assert.Single(bob.Rows<Camp.Total>()).Count);
        Assert.Empty(device.World.Log);
    }

    [Fact]
    public void Under_rollback_a_call_without_durable_rows_is_neither_lost_nor_doubled()
    {
        var device = Open(Style.Rollback);
        for (var count = 1; count <= 30; count++)
        {
            var call = device.Owner.BeginCall(Camp.Calls.Stoke());
            device.World.Advance(seconds: count * 0.012);
            device.Start(device.Owner.Id);
            call.Wait();
            device.World.Advance(seconds: 1);
            Assert.Equal(count, Assert.Single(device.Rows<Camp.Fire>()).Logs);
        }
    }

    [Fact]
    public void A_match_goes_on_without_its_former_host()
    {
        var device = new TestDevice(() => new Football());
        var seat = device.Owner.AddSeat("Cy").Id;
        var bob = device.World.Join("Bob", TestDevice.Room);
        var first = device.Server.World!.Transactor;
        first.Write(() => first.Db.Table<Scoring.Score, int>().Put(new(0, Blue: 2, Red: 1, PauseTicks: 300)));
        device.World.AdvanceUntil(() => device.Rows<Scoring.Score>() is [{ PauseTicks: 200 }]);
        Assert.True(device.Server.World!.Sessions.Find(bob.Id)!.Connection!.Datagrams!.IsOpen);
        var score = device.Rows<Scoring.Score>()[0];

        device.Owner.IsOffline = true;
        device.Start(bob.Id);
        Assert.InRange(device.Rows<Scoring.Score>()[0].PauseTicks, 200, 216);
        device.World.AdvanceUntil(() => device.Rows<Scoring.Score>()[0] == score with { PauseTicks = 199 }, 1);
        var db = device.Server.World!.Transactor.Db;
        Assert.All([device.Owner.Id, seat], id => Assert.NotNull(BotSeats.Find(db, id)));

        device.Owner.IsOffline = false;
        device.World.AdvanceUntil(() => BotSeats.Find(db, device.Owner.Id) is null);
        device.World.LoadReplay(bob.FetchReplay());
        Assert.Empty(device.World.Log);
    }

    [Fact]
    public void A_crash_loses_a_quarter_of_a_second_of_movement()
    {
        var device = Open(Style.Replicated);
        device.Owner.Move(new TopDownInput(127, 0));
        device.World.Advance(seconds: 3);
        var before = device.Owner.Position;
        device.Owner.IsOffline = true;
        device.Start(device.Owner.Id);
        Assert.InRange(device.Owner.Reload().Position.X, before.X - 4, before.X);
    }

    [Theory]
    [MemberData(nameof(Styles))]
    public void A_paused_room_stops_its_timers_and_can_be_saved(Style style)
    {
        var device = Open(style);
        device.Owner.Call(Camp.Calls.WriteLater());
        device.Pause();
        device.Owner.Call(Camp.Calls.Save(0, "paused"));
        device.World.Advance(seconds: 3);
        Assert.Empty(device.Rows<Camp.Note>());
        Assert.Single(DeviceSaves.List(device.Files, device.Owner.Id));
    }

    [Fact]
    public void Only_the_host_saves_and_its_saves_work_in_its_other_rooms()
    {
        const string Title = "\"Day\" \\ 3 ☺";
        var device = Open();
        var (ada, bob) = (device.Owner, device.World.Join("Bob", TestDevice.Room));
        ada.Call(Camp.Calls.Write("saved"));
        ada.Call(Camp.Calls.Save(1, Title));
        ada.Call(Camp.Calls.Write("later"));
        var refusal = Assert.Throws<ReducerRejectedException>(() => bob.Call(Camp.Calls.Save(0, "")));
        Assert.Contains("only the hosting player", refusal.Message);
        var info = JsonSerializer.Deserialize<JsonElement>(device.Files[$"saves/{ada.Id}/1/info"]);
        Assert.Equal(Title, info.GetProperty("title").GetString());

        device.Files = device.Files.Where(file => IsSave(file.Key)).ToDictionary();
        device.Start(ada.Id, setup => setup with { Save = DeviceSaves.FileOf(device.Files, ada.Id, 1) });
        ada = ada.Reload();
        Assert.Equal("saved", Assert.Single(ada.Rows<Camp.Note>()).Text);
        ada.Call(Camp.Calls.Forget(1));
        Assert.DoesNotContain(device.Files.Keys, IsSave);
    }

    [Fact]
    public void A_save_that_cannot_be_loaded_leaves_the_stored_room_alone()
    {
        var device = Open();
        device.Owner.Call(Camp.Calls.Save(0, "cursed"));
        var file = DeviceSaves.FileOf(device.Files, device.Owner.Id, 0)!;
        foreach (var save in (byte[][])[file, file[..^100], []])
        {
            device.Start(device.Owner.Id, setup => setup with { Save = save });
            Assert.True(
                save == file ? device.Failure is ReducerRejectedException : device.Failure is InvalidDataException
            );
            Assert.Empty(device.Commits);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_new_or_closed_room_starts_empty_and_keeps_the_shared_tables(bool isClosed)
    {
        var device = Open();
        device.Owner.Call(Camp.Calls.Write("old"));
        if (isClosed)
            device.Owner.Call(Camp.Calls.Close());
        device.Start(device.Owner.Id, setup => setup with { IsNew = !isClosed });
        var ada = device.Owner.Reload();
        Assert.Empty(ada.Rows<Camp.Note>());
        Assert.Single(ada.Rows<Camp.Total>());
    }

    [Fact]
    public void The_files_stay_small_over_many_short_runs_and_no_other_room_displaces_them()
    {
        var device = Open();
        for (var run = 0; run < 40; run++)
        {
            device.Owner.Call(Camp.Calls.Replace(new string('x', 4_000 + run)));
            device.Start(device.Owner.Id);
        }

        Assert.InRange(device.Files.Values.Sum(bytes => bytes.Length), 0, 120_000);
        Assert.Equal(4_039, Assert.Single(device.Rows<Camp.Note>()).Text.Length);
        for (var run = 1; run <= 40; run++)
            device.Start(device.Owner.Id, setup => setup with { Room = $"r{run}", TimeMs = setup.TimeMs + run });
        device.Start(device.Owner.Id);
        Assert.Equal(4_039, Assert.Single(device.Rows<Camp.Note>()).Text.Length);
    }

    [Fact]
    public void A_room_that_cannot_be_read_says_how_to_go_on()
    {
        var device = Open();
        device.Files[device.Files.Keys.First(key => key.Contains("/snapshot/"))] = [];
        device.Start(device.Owner.Id);
        Assert.Contains("Create a new room", device.Failure!.Message);
        device.Start(device.Owner.Id, setup => setup with { IsNew = true });
        device.Owner.Reload().Call(Camp.Calls.Write("one"));
    }

    [Fact]
    public void A_room_of_another_version_stays_as_it_is_and_nobody_is_told_to_delete_it()
    {
        var device = Open();
        device.Owner.Call(Camp.Calls.Write("one"));
        device.Start(device.Owner.Id, setup => setup with { NewGame = () => new Older.Camp() });
        Assert.Contains("get the newest version", device.Failure!.Message);
        Assert.DoesNotContain("delete", device.Failure.Message);

        device.Start(device.Owner.Id);
        Assert.Equal("one", Assert.Single(device.Rows<Camp.Note>()).Text);
    }

    [Fact]
    public void The_admitted_players_are_reported_before_each_commit_that_changes_them()
    {
        var device = new TestDevice(() => new Club());
        var (ada, bob) = (device.Owner, device.World.Join("Bob", TestDevice.Room));
        List<IReadOnlyList<PeerId>> reports = [];
        device.Start(ada.Id, setup => setup with { OnPlayers = reports.Add });
        Assert.Equivalent(new[] { ada.Id, bob.Id }, Assert.Single(reports), strict: true);

        device.World.Spectate("Sam", TestDevice.Room);
        device.World.Add("Mallory", TestDevice.Room, null, device.World.Random.NextKey());
        bob.IsOffline = true;
        device.World.Advance(seconds: 2);
        Assert.Single(reports);

        device.IsStalled = true;
        ada.BeginCall(Club.Calls.Ban(bob.Id));
        device.World.Advance(seconds: 1);
        Assert.Equal([ada.Id], reports[^1]);
    }

    [Fact]
    public void The_clock_never_starts_before_the_last_commit()
    {
        var device = Open();
        var lastMs = device.Commits[^1].TimeMs;
        device.Start(device.Owner.Id, setup => setup with { TimeMs = 0 });
        Assert.Equal(lastMs, device.Server.World!.NowMs);
    }

    [Theory]
    [InlineData("", "done")]
    [InlineData("http", "ctx.Http needs a server")]
    [InlineData("config", "the setting Key needs a server")]
    public void Effects_run_but_send_no_requests(string uses, string outcome)
    {
        var device = Open();
        device.Owner.Call(Camp.Calls.Begin(uses));
        device.World.Advance(seconds: 1);
        Assert.StartsWith(outcome, Assert.Single(device.Rows<Camp.Note>()).Text);
    }

    [Theory]
    [MemberData(nameof(Styles))]
    public void Hostile_files_end_at_most_their_room_and_replace_no_save(Style style)
    {
        var device = Open(style);
        device.World.ExpectsExceptions = true;
        device.Owner.Call(Camp.Calls.Write("one"));
        device.Owner.Call(Camp.Calls.Save(0, "planted"));
        var (intact, random, failures) = (device.Files.ToArray(), new Random(1), 0);
        for (var round = 0; round < 150; round++)
        {
            var (key, bytes) = intact[random.Next(intact.Length)];
            byte[] changed = bytes.Length > 0 ? [.. bytes] : [0];
            changed[random.Next(changed.Length)] ^= (byte)random.Next(1, 256);
            device.Files = intact.Where(file => file.Key != key).ToDictionary();
            device.Files[round % 3 == 0 ? key[..random.Next(key.Length)] : key] =
                round % 3 == 1 ? bytes[..random.Next(bytes.Length)] : changed;
            device.Start(device.Owner.Id);
            device.World.Advance(seconds: 0.5);
            failures += device.Failure is null ? 0 : 1;
            Assert.True(device.Failure is not null || device.Commits.Count > 0);
            Assert.DoesNotContain(device.Commits.SelectMany(commit => commit.Writes), write => IsSave(write.Key));
        }

        Assert.InRange(failures, 1, 149);
    }

    [Fact]
    public void A_successor_cannot_confirm_commits_in_advance()
    {
        var device = Open();
        device.IsStalled = true;
        var call = device.Owner.BeginCall(Camp.Calls.Write("one"));
        device.Server.Stored(long.MaxValue);
        device.World.Advance(seconds: 2);
        Assert.False(call.IsDone);
    }

    [Fact]
    public void A_guest_cannot_flood_the_host_with_connections_or_bytes()
    {
        var (device, eve) = (Open(), new Listener());
        var pipes = Enumerable.Range(0, 200).Select(_ => device.Server.Connect(new PeerId(6, 6), eve)).ToArray();
        pipes[0].Send(new byte[DevicePipe.WaitingBytesMax], isDatagram: true);
        device.World.Join("Bob", TestDevice.Room).Call(Camp.Calls.Write("one"));
        Assert.Equal(pipes.Length - DeviceRoom.ConnectionsPerDeviceMax, eve.Closes);
        Assert.Equal(RefusalCode.RateLimited, eve.Refusals[0]);
        device.World.Advance(seconds: 6);
        Assert.Equal(pipes.Length, eve.Closes);
    }

    private static TestDevice Open(Style style = Style.Still) => new(() => new Camp { Plays = style });

    private static bool IsSave(string key) => key.StartsWith("saves/", StringComparison.Ordinal);

    private sealed class Listener : IPipeListener
    {
        public List<RefusalCode> Refusals { get; } = [];

        public int Closes { get; private set; }

        public void Message(ReadOnlySpan<byte> bytes, bool isDatagram)
        {
            EnvelopeCodec.TryRead(bytes, out var envelope);
            Refusal.TryRead(envelope.Payload, out var refusal);
            Refusals.Add(refusal!.Code);
        }

        public void Closed() => Closes++;
    }

    public static partial class Older
    {
        public sealed partial class Camp : Game
        {
            [Table]
            public partial record Note([Key] int Id, int Text);
        }
    }

    public sealed partial class Club : Game
    {
        [Table]
        public partial record Member([Key] PeerId Player);

        public override int SpectatorsMax => 1;

        protected override void OnJoin(ReducerContext ctx)
        {
            if (Members.Count == 2)
                ctx.Kick(ctx.Sender, "The club is full.");
            else
                Members.Put(new(ctx.Sender));
        }

        [Reducer]
        private void Ban(ReducerContext ctx, PeerId player) => ctx.Ban(player, minutes: 10, "Go away.");
    }

    public sealed partial class Camp : Game
    {
        [Table]
        public partial record Note([Key] int Id, string Text);

        [Table(Durable = false)]
        public partial record Fire([Key] int Id, int Logs);

        [Table(Scope = Scope.Game)]
        public partial record Total([Key] int Id, int Count);

        public Style Plays { get; init; }

        public override int SaveSlots => 2;

        protected override Netcode Netcode => Plays == Style.Rollback ? Netcode.Rollback : Netcode.Replicated;

        protected override IMotion Motion => Plays == Style.Still ? base.Motion : new TopDown { Speed = 8 };

        protected override void OnLoad(ReducerContext ctx, SavedRoom save)
        {
            if (save.Title == "cursed")
                throw ctx.Reject("That save is cursed.");
        }

        [Reducer]
        private void Write(ReducerContext ctx, string text)
        {
            Notes.Insert(new(Notes.Count, text));
            Totals.Put(new(0, (Totals.Find(0)?.Count ?? 0) + 1));
        }

        [Reducer]
        private void Replace(ReducerContext ctx, string text) => Notes.Put(new(0, text));

        [Reducer]
        private void WriteLater(ReducerContext ctx) => ctx.Schedule(Calls.Replace("late"), ctx.WorldTimeMs + 2_000);

        [Reducer(Predicted = true)]
        private void Stoke(ReducerContext ctx) => Fires.Put(new(0, (Fires.Find(0)?.Logs ?? 0) + 1));

        [Reducer]
        private void Save(ReducerContext ctx, int slot, string title) => ctx.Save(slot, title);

        [Reducer]
        private void Forget(ReducerContext ctx, int slot) => ctx.DeleteSave(slot);

        [Reducer]
        private void Close(ReducerContext ctx) => ctx.CloseRoom("It is over.");

        [Reducer]
        private void Begin(ReducerContext ctx, string uses) => ctx.Start(Calls.Fetch(uses));

        [Effect(OnSuccess = nameof(Fetched), OnFailure = nameof(NotFetched))]
        private async Task<string> Fetch(EffectContext ctx, string uses) =>
            uses == "http" ? await ctx.Http.GetStringAsync("http://192.168.0.1/")
            : uses == "config" ? ctx.Config["Key"]
            : "done";

        private void Fetched(ReducerContext ctx, string uses, string result) => Notes.Put(new(0, result));

        private void NotFetched(ReducerContext ctx, string uses, string error) => Notes.Put(new(0, error));
    }
}
