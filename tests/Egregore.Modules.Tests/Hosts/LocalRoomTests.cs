using Egregore.Client;
using Egregore.Homesteads;
using static Egregore.Homesteads.Homestead;

namespace Egregore.Hosts.Tests;

/// <summary>A native game's own room, on a real disk.</summary>
public sealed class LocalRoomTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("egregore-local").FullName;

    private string LogFile => Path.Combine(_folder, FolderStore.LogName);

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_room_continues_with_its_player_its_npcs_and_its_secrets()
    {
        PeerId self;
        using (var before = await StartAsync("farm"))
        {
            self = before.Client.Self;
            before.Call(Calls.Drop(1));
            before.PlayUntil(() => before.Tally("eggs") > 0);
        }

        using var ada = await StartAsync("farm");

        Assert.Equal(self, ada.Client.Self);
        Assert.NotNull(ada.Find<Bale, int>(1));
        Assert.Equal(20, ada.Meet("Henny").X, 2.0);
        Assert.Null(ada.Find<Treasure, int>(1));
    }

    [Fact]
    public async Task An_answered_call_survives_a_crash_and_shared_tables_reach_other_rooms()
    {
        byte[] atCrash;
        using (var before = await StartAsync("farm"))
        {
            before.Call(Calls.Earn());
            using var file = new FileStream(LogFile, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            atCrash = new byte[file.Length];
            await file.ReadExactlyAsync(atCrash);
        }

        await File.WriteAllBytesAsync(LogFile, [.. atCrash, 9, 0, 0]);
        using var ada = await StartAsync(RoomChoice.NewPrivate);
        ada.Call(Calls.Earn());

        ada.PlayUntil(() => ada.Find<Purse, PeerId>(ada.Client.Self)?.Coins == 2);
    }

    [Fact]
    public async Task A_paused_room_stands_still_and_can_be_saved_and_loaded()
    {
        Assert.Empty(LocalRoom.ListSaves(_folder));
        using (var ada = await StartAsync("farm"))
        {
            ada.Room.IsPaused = true;
            ada.Call(Calls.Drop(1));
            ada.Play(seconds: 2);
            ada.Call(Calls.Save(1));

            Assert.Equal(10, ada.Find<Bale, int>(1)!.Body.At.Y);
            Assert.Equal("1 bales", Assert.Single(LocalRoom.ListSaves(_folder)).Title);
            ada.Room.IsPaused = false;
            ada.Call(Calls.Drop(2));
        }

        await Assert.ThrowsAsync<ArgumentException>(() => StartAsync(RoomChoice.FromSlot(0)));
        await Assert.ThrowsAsync<InvalidDataException>(() => StartAsync(RoomChoice.FromFile(new byte[99])));
        foreach (var save in new[] { RoomChoice.FromSlot(1), RoomChoice.FromFile(LocalRoom.ReadSave(_folder, 1)) })
        {
            using var ada = await StartAsync(save);
            ada.PlayUntil(() => ada.Find<Bale, int>(1)!.Body.At.Y > 19);
            Assert.Null(ada.Find<Bale, int>(2));
        }
    }

    [Fact]
    public async Task Football_plays_with_bots_and_two_seats_and_waits_for_a_hung_program()
    {
        using var ada = await Desktop.StartAsync(() => new Football(), room: "pitch");
        var kicks = 0;
        ada.Client.On<Movement.Kick>(_ => kicks++);
        ada.PlayUntil(() => kicks > 0);
        var bob = ada.Client.AddSeat("Bob");
        ada.PlayUntil(() => bob.IsJoined);
        var timeMs = ada.Client.TimeMs;

        ada.Hang(seconds: 600);
        ada.Room.IsPaused = true;
        ada.Play(seconds: 120);
        ada.Room.IsPaused = false;
        ada.Play(seconds: 1);

        Assert.InRange(ada.Client.TimeMs - timeMs, 1_000, 1_500);
        Assert.True(ada.Client.IsLive && bob.IsJoined);
        byte[] replay = [];
        ada.Client.ClientCore.ReplayReceived += file => replay = file;
        ada.Client.ClientCore.RequestReplay(seconds: 5);
        ada.PlayUntil(() => replay.Length > 0);
    }

    [Fact]
    public async Task Two_rooms_cannot_open_one_folder()
    {
        using var ada = await StartAsync("farm");

        var error = await Assert.ThrowsAsync<IOException>(() => StartAsync("other"));

        Assert.Contains("Close the other room", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Calls_wait_while_the_folder_cannot_be_written()
    {
        using var ada = await StartAsync("farm");
        ada.Call(Calls.Drop(1));
        Directory.CreateDirectory(LogFile + ".new");
        File.Delete(LogFile);

        var call = ada.Client.CallAsync(Calls.Save(0));
        ada.PlayUntil(() => ada.Room.StorageProblem is not null);
        ada.Play(seconds: 1);
        Assert.False(call.IsCompleted);
        Directory.Delete(LogFile + ".new");

        ada.PlayUntil(() => call.IsCompletedSuccessfully);
        Assert.Null(ada.Room.StorageProblem);
        Assert.Single(LocalRoom.ListSaves(_folder));
    }

    [Fact]
    public void A_torn_record_is_dropped_whole_and_earlier_damage_is_reported()
    {
        CommitLog.Replace(LogFile, new() { ["a"] = [1] });
        var lastAt = (int)new FileInfo(LogFile).Length;
        CommitLog.Append(LogFile, new() { ["a"] = null, ["b"] = [2] });
        var whole = File.ReadAllBytes(LogFile);
        Assert.Equal("b", KeyOf(whole));

        for (var at = lastAt; at < whole.Length; at++)
        {
            Assert.Equal("a", KeyOf(whole[..at]));
            Assert.Equal("a", KeyOf([.. whole[..at], .. new byte[99]]));
        }
        for (var at = 0; at < lastAt; at++)
            Assert.Throws<InvalidDataException>(() => KeyOf([.. whole[..at], (byte)~whole[at], .. whole[(at + 1)..]]));

        string KeyOf(byte[] bytes)
        {
            File.WriteAllBytes(LogFile, bytes);
            return Assert.Single(CommitLog.Read(LogFile).Keys);
        }
    }

    [Fact]
    public void The_log_does_not_grow_without_bound()
    {
        using var store = new FolderStore(_folder);
        for (var number = 1; number <= 20; number++)
        {
            store.Add(new(number, 0, [new("a", new byte[300_000 + number])]));
            store.Flush();
            Assert.InRange(new FileInfo(LogFile).Length, 0, 2 << 20);
        }

        Assert.Equal(300_020, FolderStore.Read(_folder)["a"].Length);
    }

    private Task<Desktop> StartAsync(RoomChoice? room) => Desktop.StartAsync(() => new Homestead(), _folder, room);
}
