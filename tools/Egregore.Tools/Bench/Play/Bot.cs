using System.Collections.Concurrent;
using Egregore.Client;
using Egregore.Client.Core;
using Egregore.Tools.Bench.Net;
using Egregore.World;

namespace Egregore.Tools.Bench.Play;

/// <summary>A player who moves its hands 60 times a second, and decides about four times a second.</summary>
internal abstract class Bot(IBotClient client, int seed)
{
    private const int ReactionMsMin = 150;
    private const int ReactionMsMax = 350;

    // A thumb covers this share of its way in a frame. It trembles, and the sensor adds noise, by this share of a tilt.
    private const double ThumbShare = 0.25;
    private const double StickNoise = 0.02;

    private long _decidesAtMs;
    private (double X, double Y) _wish;
    private (double X, double Y) _thumb;

    /// <summary>What all bots of this process have done, by name.</summary>
    public static ConcurrentDictionary<string, long> Counts { get; } = new();

    /// <summary>Whether it steers with an analog stick, and not with a keyboard.</summary>
    public bool HasStick { get; init; }

    protected IBotClient Client => client;

    protected ClientCore Core => client.Core;

    protected Database Db => Core.Cache.Db;

    protected Random Random { get; } = new(seed);

    protected long NowMs { get; private set; }

    /// <summary>The players' process. It answers with a <see cref="BotReport"/>.</summary>
    public static async Task PlayAsync(Setup setup)
    {
        Console.WriteLine("waiting");
        Console.ReadLine();
        var count = setup.Players;
        var (bots, isConnected) = (new Action?[count], new bool[count]);
        // Bots that have joined must keep running while the others join.
        var frames = Frames.RunAsync(count, index => bots[index]?.Invoke(), CancellationToken.None);
        foreach (var index in Enumerable.Range(0, count))
        {
            var client = await setup.JoinAsync().ConfigureAwait(false);
            client.ClientCore.Rollback?.Replica.Differed = _ => Count("wrong checksums");
            bots[index] =
                setup.CreateBot(new NativeBotClient(client), index).FrameOn(client)
                + (() => isConnected[index] = setup.IsConnected(client));
        }

        while (isConnected.Contains(false) && !frames.IsCompleted)
            await Task.Delay(100).ConfigureAwait(false);
        NetProgram.Answer("playing", () =>
            frames.Exception is { } failure ? throw failure : new BotReport(isConnected.Count(one => one), new(Counts))
        );
    }

    /// <summary>The frame of this bot and its client, in real time.</summary>
    public Action FrameOn(GameClient native) =>
        () =>
        {
            Frame(Libc.NowUs / 1_000);
            native.Update();
        };

    public void Frame(long nowMs)
    {
        NowMs = nowMs;
        if (NowMs >= _decidesAtMs)
        {
            _decidesAtMs = NowMs + Random.Next(ReactionMsMin, ReactionMsMax);
            Decide();
        }

        _thumb = (double.Lerp(_thumb.X, _wish.X, ThumbShare), double.Lerp(_thumb.Y, _wish.Y, ThumbShare));
        var (x, y) = HasStick ? (Sense(_thumb.X), Sense(_thumb.Y)) : _wish;
        OnFrame(x, y);

        double Sense(double tilt) => Math.Clamp(tilt + (StickNoise * ((2 * Random.NextDouble()) - 1)), -1, 1);
    }

    public static void Count(string name, long amount = 1) =>
        Counts.AddOrUpdate(name, amount, (_, sum) => sum + amount);

    /// <summary>The key to hold on one axis: -1, 0 or 1.</summary>
    protected static sbyte Toward(double distance) => (sbyte)(Math.Abs(distance) < 0.4 ? 0 : Math.Sign(distance));

    /// <summary>Calls a reducer, and counts the call once the server has accepted it.</summary>
    public static void Call(GameClient client, string name, ReducerCall call) =>
        client
            .CallAsync(call)
            .ContinueWith(
                answer => Count(answer.Exception is null ? name : "rejected calls"),
                CancellationToken.None,
                TaskContinuationOptions.ExecuteSynchronously,
                TaskScheduler.Default
            );

    protected void Call(string name, ReducerCall call) => client.Call(name, call);

    /// <summary>Heads for an offset from here, until the next call.</summary>
    protected void Steer(double x, double y)
    {
        var length = Math.Max(1, double.Hypot(x, y));
        _wish = HasStick ? (x / length, y / length) : (Toward(x), Toward(y));
    }

    protected abstract void Decide();

    /// <summary>Gets what the keys or the stick report, from -1 to 1.</summary>
    protected virtual void OnFrame(double x, double y) { }
}

/// <summary>How many bots have all their links now, and what all of them have done so far.</summary>
internal sealed record BotReport(int Connected, Dictionary<string, long> Counts);
