using System.Numerics;
using Egregore.Testing;
using Egregore.Tools.Bench.Net;

namespace Egregore.Tools.Bench.Drawing;

/// <summary>The sample Amoeba with a crowd on rough lines. Its players graze, and split whenever they can.</summary>
internal sealed class AmoebaCrowd(int count, int seconds)
{
    private const int WarmUpSeconds = 10;
    private const int Viewers = 4;
    private const int DecisionsPerSecond = 5;
    private const float Aspect = 16 / 9f;

    // The players are strangers, who have not agreed to link.
    private readonly TestWorld<Amoeba> _world = new(seed: 1, new() { Lines = TestLines.Rough, IsPublic = true });
    private readonly List<double> _heldShares = [];
    private TestPlayer[] _players = [];

    public IEnumerable<Measure> Play(CancellationToken cancellation)
    {
        _players = [.. Enumerable.Range(0, count).Select(i => _world.Add($"P{i}", "", null, _world.Random.NextKey()))];
        Array.ForEach(_players, player => player.WaitUntilJoined().BeginCall(Amoeba.Calls.Resize(Aspect)));
        Play(WarmUpSeconds, cancellation);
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
        _heldShares.Clear();
        Play(seconds, cancellation);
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
            Measure.Alone(
                "frames.amoeba_held",
                "ratio",
                _heldShares.Average(),
                $"rows held, to four times those on the screen or 100; {_heldShares.Count(share => share > 1)} of "
                    + $"{_heldShares.Count} samples are above 1"
            ),
            .. FramesArea.Faults("amoeba", faults),
        ];
    }

    private void Play(int playedSeconds, CancellationToken cancellation)
    {
        for (var turn = 0; turn < playedSeconds * DecisionsPerSecond * count; turn++)
        {
            cancellation.ThrowIfCancellationRequested();
            Decide(_players[turn % count], isLooking: turn / count % DecisionsPerSecond == 0);
            _world.Advance(1.0 / DecisionsPerSecond / count);
        }
    }

    private void Decide(TestPlayer player, bool isLooking)
    {
        var db = player.ClientCore.Cache.Db;
        var (blobs, pellets) = (db.Table<Bodies.Blob, int>(), db.Table<Feeding.Pellet, int>());
        var own = blobs.Where(blob => blob.Owner == player.Id).ToArray();
        if (own.MaxBy(blob => blob.Mass) is not { } largest || pellets.Nearest(largest.At) is not { } pellet)
            return;
        player.Move(new Amoeba.Pad(FineStick.Of(pellet.At - largest.At)));
        if (!isLooking)
            return;
        if (largest.Mass >= 2 * Bodies.SplitMassMin)
            player.BeginCall(Bodies.Calls.Split(Aim.Of(pellet.At - largest.At)));
        var zoom = Amoeba.ZoomFor(own.Sum(blob => blob.Mass));
        var half = new Vector2(zoom * MathF.Sqrt(Aspect), zoom / MathF.Sqrt(Aspect));
        var seen = blobs.Count(blob => IsOnScreen(blob.At)) + pellets.Count(one => IsOnScreen(one.At));
        _heldShares.Add((double)(blobs.Count + pellets.Count) / Math.Max(100, 4 * seen));

        bool IsOnScreen(Vector2 at) => Vector2.Max(Vector2.Abs(at - largest.At), half) == half;
    }
}
