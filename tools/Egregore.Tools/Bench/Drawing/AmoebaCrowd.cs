using Egregore.Testing;
using Egregore.Tools.Bench.Net;

namespace Egregore.Tools.Bench.Drawing;

/// <summary>The sample Amoeba with a crowd. Its players graze, and split whenever they can.</summary>
internal sealed class AmoebaCrowd
{
    private const int WarmUpSeconds = 10;
    private const int Viewers = 4;
    private const int DecisionsPerSecond = 5;
    private const int FramesPerSecond = 60;
    private const int RoundTripMs = 80;

    private readonly TestWorld<Amoeba> _world;
    private readonly TestPlayer[] _players;
    private readonly CancellationToken _cancellation;
    private int _turn;

    private AmoebaCrowd(int count, TestWorldOptions options, CancellationToken cancellation)
    {
        // The players are strangers, who have not agreed to link.
        _world = new(seed: 1, options with { IsPublic = true });
        _cancellation = cancellation;
        _players = [.. Enumerable.Range(0, count).Select(i => _world.Add($"P{i}", "", null, _world.Random.NextKey()))];
        foreach (var player in _players)
            player.WaitUntilJoined().BeginCall(Amoeba.Calls.Resize(AmoebaScreen.Aspect));
        Play(WarmUpSeconds * DecisionsPerSecond * count);
    }

    /// <summary>What the crowd costs the server, and what its frames draw, on rough lines.</summary>
    public static IEnumerable<Measure> MeasureCost(int count, int seconds, CancellationToken cancellation) =>
        new AmoebaCrowd(count, new() { Lines = TestLines.Rough }, cancellation).MeasureCost(seconds);

    /// <summary>Whether the players hold what their screens show, and little more, on lines without loss.</summary>
    public static IEnumerable<Measure> MeasureSight(int seconds, CancellationToken cancellation)
    {
        // Each frame is then one player's turn.
        const int Count = FramesPerSecond / DecisionsPerSecond;
        var options = new TestWorldOptions { Network = new() { LatencyMs = RoundTripMs / 2 } };
        return new AmoebaCrowd(Count, options, cancellation).MeasureSight(seconds);
    }

    private IEnumerable<Measure> MeasureCost(int seconds)
    {
        var count = _players.Length;
        var blobs = Array.ConvertAll(_players[..Viewers], player => player.Record<Bodies.Blob, int>());
        var bytes = -_players.Sum(player => player.Traffic.FromServerBytes);
        var corrections = -_players.Sum(player => player.Corrections);
        var cpuNs = 0L;
        _world.Server!.Scheduler.Iterate = iteration =>
        {
            cpuNs -= Libc.ThreadCpuNs();
            iteration();
            cpuNs += Libc.ThreadCpuNs();
        };
        Play(seconds * DecisionsPerSecond * count);
        bytes += _players.Sum(player => player.Traffic.FromServerBytes);
        corrections += _players.Sum(player => player.Corrections);

        var each = $"for each of {count} players";
        var crowd = $"{count} players with {_world.Rows<Bodies.Blob>().Count} blobs";
        var faults = Array.ConvertAll(blobs, recording => recording.Measure(blob => (blob.At.X, blob.At.Y)));
        return
        [
            Measure.Alone("frames.amoeba_egress", "bytes/s", (double)bytes / count / seconds, $"IP bytes {each}"),
            Measure.Alone("frames.amoeba_cpu", "% of a core", cpuNs / 1e7 / seconds, $"without sockets; {crowd}"),
            Measure.Alone("frames.amoeba_corrections", "1/s", (double)corrections / count / seconds, each),
            .. FramesArea.Faults("amoeba", faults),
        ];
    }

    private IEnumerable<Measure> MeasureSight(int seconds)
    {
        var screens = Array.ConvertAll(_players, player => new AmoebaScreen(player));
        for (var frame = 0; frame < seconds * FramesPerSecond; frame++)
        {
            Play(turns: 1);
            var (blobs, pellets) = (_world.Rows<Bodies.Blob>(), _world.Rows<Feeding.Pellet>());
            Array.ForEach(screens, screen => screen.Look(blobs, pellets, _world.NowMs));
        }

        var shares = screens.SelectMany(screen => screen.HeldShares).ToArray();
        var excess = shares.Count(share => share > 1);
        var missing =
            $"the longest that a row on a screen is missing, beyond the delay; a round trip takes {RoundTripMs}";
        var held =
            $"the most rows held, to four times those on the screen or 100; above 1 in {excess} of "
            + $"{shares.Length} frames, with masses up to {screens.Max(screen => screen.MassMax)}";
        return
        [
            Measure.Alone("frames.amoeba_missing", "ms", screens.Max(screen => screen.MissingMsMax), missing),
            Measure.Alone("frames.amoeba_held", "ratio", shares.Max(), held),
        ];
    }

    /// <summary>In each turn, one player decides.</summary>
    private void Play(int turns)
    {
        var count = _players.Length;
        for (var end = _turn + turns; _turn < end; _turn++)
        {
            _cancellation.ThrowIfCancellationRequested();
            Decide(_players[_turn % count], maySplit: _turn / count % DecisionsPerSecond == 0);
            _world.Advance(1.0 / DecisionsPerSecond / count);
        }
    }

    private static void Decide(TestPlayer player, bool maySplit)
    {
        var db = player.ClientCore.Cache.Db;
        var own = db.Table<Bodies.Blob, int>().Where(blob => blob.Owner == player.Id);
        if (own.MaxBy(blob => blob.Mass) is not { } largest)
            return;
        if (db.Table<Feeding.Pellet, int>().Nearest(largest.At) is not { } pellet)
            return;
        player.Move(new Amoeba.Pad(FineStick.Of(pellet.At - largest.At)));
        if (maySplit && largest.Mass >= 2 * Bodies.SplitMassMin)
            player.BeginCall(Bodies.Calls.Split(Aim.Of(pellet.At - largest.At)));
    }
}
