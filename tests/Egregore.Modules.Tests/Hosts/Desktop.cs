using System.Diagnostics;
using Egregore.Client;
using Egregore.Protocol;

namespace Egregore.Hosts.Tests;

/// <summary>A native game with a local room. After the join, its clock moves only with its frames.</summary>
internal sealed class Desktop : TimeProvider, IDisposable
{
    private const int FramesPerSecond = 50;

    private long _ms;
    private bool _isStored;

    public LocalRoom Room { get; private set; } = null!;

    public GameClient Client => Room.Client;

    public List<string> Log { get; } = [];

    public override long TimestampFrequency => 1_000;

    public static async Task<Desktop> StartAsync(Func<Game> game, string? folder = null, RoomChoice? room = null)
    {
        var desktop = new Desktop { _isStored = folder is not null };
        var options = new LocalRoomOptions
        {
            Folder = folder,
            Room = room,
            Name = "Ada",
            Log = desktop.Log.Add,
        };
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        desktop.Room = await LocalRoom.StartAsync(game, options, desktop, limit.Token);
        return desktop;
    }

    public override long GetTimestamp() => Room is null ? ++_ms : _ms;

    /// <summary>Lets time pass without a frame.</summary>
    public void Hang(int seconds) => _ms += seconds * 1_000;

    public void Play(double seconds)
    {
        for (var frame = 0; frame < seconds * FramesPerSecond; frame++)
        {
            _ms += 1_000 / FramesPerSecond;
            Client.Update();
            // The disk works in real time.
            if (_isStored)
                Thread.Sleep(1);
        }
    }

    public void PlayUntil(Func<bool> isDone)
    {
        var (watch, endMs) = (Stopwatch.StartNew(), _ms + 60_000);
        while (!isDone())
        {
            var isInTime = _isStored ? watch.Elapsed.TotalMinutes < 1 : _ms < endMs;
            Assert.True(isInTime, $"It did not happen. {Client.Refusal} {string.Join('\n', Log)}");
            Play(1.0 / FramesPerSecond);
        }
    }

    public void Call(ReducerCall call) => Await(Client.CallAsync(call)).GetAwaiter().GetResult();

    public T Call<T>(ReducerCall<T> call) => Await(Client.CallAsync(call)).GetAwaiter().GetResult();

    public TRow? Find<TRow, TKey>(TKey key)
        where TRow : class, IFlatTable<TRow>
        where TKey : notnull => Client.Table<TRow, TKey>().Find(key);

    public int Tally(string name) => Find<Homesteads.Homestead.Tally, string>(name)?.Value ?? 0;

    public GamePlayer Meet(string name)
    {
        PlayUntil(() => Client.Players.Any(player => player.Name == name));
        return Client.Players.Single(player => player.Name == name);
    }

    public void Dispose() => Room.Dispose();

    private T Await<T>(T task)
        where T : Task
    {
        PlayUntil(() => task.IsCompleted);
        return task;
    }
}
