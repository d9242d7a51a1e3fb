using System.Collections.Concurrent;
using Egregore.Bench.Net;
using Egregore.Client;

namespace Egregore.Bench.Play;

/// <summary>A player at a keyboard. It runs 60 frames a second, and decides about four times a second.</summary>
internal abstract class Bot(GameClient client, int seed)
{
    private const int ReactionMsMin = 150;
    private const int ReactionMsMax = 350;

    private long _decidesAtMs;

    /// <summary>What all bots of this process have done, by name.</summary>
    public static ConcurrentDictionary<string, long> Counts { get; } = new();

    protected GameClient Client => client;

    protected Random Random { get; } = new(seed);

    protected static long NowMs => Libc.NowUs / 1_000;

    /// <summary>The players' process. It answers with a <see cref="BotReport"/>.</summary>
    public static async Task PlayAsync(Setup setup)
    {
        Console.WriteLine("waiting");
        Console.ReadLine();
        var (bots, isConnected) = (new Bot?[setup.Players], new bool[setup.Players]);
        // Bots that have joined must keep running while the others join.
        var frames = Frames.RunAsync(bots.Length, Frame, CancellationToken.None);
        for (var i = 0; i < bots.Length; i++)
        {
            var client = await setup.JoinAsync(i).ConfigureAwait(false);
            client.ClientCore.Rollback?.Replica.Differed = _ => Count("wrong checksums");
            bots[i] = setup.Part switch
            {
                PlayPart.Football => new FootballBot(client, i),
                PlayPart.Skirmish => new SkirmishBot(client, i),
                PlayPart.Scramble => new ScrambleBot(client, i),
                _ => new RtsBot(client, i),
            };
        }

        while (isConnected.Contains(false) && !frames.IsCompleted)
            await Task.Delay(100).ConfigureAwait(false);
        NetProgram.Answer("playing", () =>
            frames.Exception is { } failure ? throw failure : new BotReport(isConnected.Count(one => one), new(Counts))
        );

        void Frame(int index)
        {
            if (bots[index] is not { } bot)
                return;
            bot.Frame();
            isConnected[index] = setup.IsConnected(bot.Client, index);
        }
    }

    public void Frame()
    {
        if (NowMs >= _decidesAtMs)
        {
            _decidesAtMs = NowMs + Random.Next(ReactionMsMin, ReactionMsMax);
            Decide();
        }

        OnFrame();
        client.Update();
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

    protected void Call(string name, ReducerCall call) => Call(client, name, call);

    protected abstract void Decide();

    protected virtual void OnFrame() { }
}

/// <summary>How many bots have all their links now, and what all of them have done so far.</summary>
internal sealed record BotReport(int Connected, Dictionary<string, long> Counts);
