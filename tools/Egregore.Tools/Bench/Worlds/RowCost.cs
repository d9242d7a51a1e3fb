using Egregore.Testing;
using Egregore.Tools.Bench.Net;

namespace Egregore.Tools.Bench.Worlds;

/// <summary>
/// What a player costs as a controlled row and as a packed body, on the virtual clock and without direct links. Rows
/// are not charged for the snapshots of their seats' positions, which would go if bodies did.
/// </summary>
internal static class RowCost
{
    private const int Players = 16;
    private const int DecisionsPerSecond = 5;

    public static Measure[] Compare(BenchContext context)
    {
        // The first round warms up the compiler.
        var seconds = context.Scaled(60);
        var rounds = Enumerable
            .Range(0, 1 + context.Repeats)
            .Select(_ => (Rows: Play(hasRows: true, seconds), Bodies: Play(hasRows: false, seconds)))
            .ToArray()[1..];
        return [Of("bytes", "bytes/s", cost => cost.Bytes), Of("cpu", "µs/s", cost => cost.CpuUs)];

        Measure Of(string name, string unit, Func<(double Bytes, double CpuUs), double> figure) =>
            Measure.LessIsBetter(
                $"world.rows_{name}",
                unit,
                Sampling.Middle(rounds.Select(round => figure(round.Rows))),
                "packed bodies",
                Sampling.Middle(rounds.Select(round => figure(round.Bodies))),
                $"the server's, for each of {Players} players of CoinRush; without sockets"
            );
    }

    private static (double Bytes, double CpuUs) Play(bool hasRows, int seconds)
    {
        var options = new TestWorldOptions
        {
            Server = new() { DirectLinks = false, Interest = hasRows ? new() { BytesPerSecond = 1 } : new() },
        };
        var world = new TestWorld(() => hasRows ? new RowRush() : new CoinRush(), options: options);
        var players = Enumerable.Range(0, Players).Select(i => world.Join($"P{i}")).ToArray();
        world.Advance(seconds: 2);
        var (bytes, cpuNs) = (-players.Sum(player => player.Traffic.FromServerBytes), 0L);
        world.Server!.Scheduler.Iterate = iteration =>
        {
            cpuNs -= Libc.ThreadCpuNs();
            iteration();
            cpuNs += Libc.ThreadCpuNs();
        };
        for (var turn = 0; turn < seconds * DecisionsPerSecond * Players; turn++)
        {
            Chase(players[turn % Players], turn % Players, hasRows);
            world.Advance(1.0 / DecisionsPerSecond / Players);
        }

        bytes += players.Sum(player => player.Traffic.FromServerBytes);
        return ((double)bytes / Players / seconds, cpuNs / 1e3 / Players / seconds);
    }

    /// <summary>Walks to a coin with the arrow keys, and takes it.</summary>
    private static void Chase(TestPlayer player, int coin, bool hasRows)
    {
        int x,
            y;
        if (hasRows)
            (_, x, y) = player.Rows<RowRush.Coin>()[coin];
        else
            (_, x, y) = player.Rows<CoinRush.Coin>()[coin];
        var keys = Stick.Of(Math.Sign((int)(x - player.Position.X)), Math.Sign((int)(y - player.Position.Y)));
        player.Move(new TopDownInput(keys));
        if (keys == default)
            player.BeginCall(hasRows ? RowRush.Calls.Take(coin) : CoinRush.Calls.Take(coin));
    }
}
