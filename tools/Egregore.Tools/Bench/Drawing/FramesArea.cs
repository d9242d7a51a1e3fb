using System.Numerics;
using Egregore.Testing;
using Egregore.Tools.Bench.Lines;
using Egregore.Tools.Bench.Play;

namespace Egregore.Tools.Bench.Drawing;

/// <summary>
/// What players' frames draw on <see cref="TestLines"/>: where shots end, and jumps, freezes and gaps.
/// </summary>
public sealed class FramesArea : IBenchArea
{
    private const int WarmUpSeconds = 10;
    private const int Viewers = 4;

    private enum Part
    {
        Swarm,
        Samples,
        Amoeba,
        Sight,
    }

    /// <inheritdoc/>
    public string Name => "frames";

    /// <inheritdoc/>
    public AreaHelp Help => new("what frames draw on simulated lines, and an .io game's cost", "nothing", Seconds: 150);

    /// <inheritdoc/>
    public IAsyncEnumerable<Measure> RunAsync(BenchContext context, CancellationToken cancellation)
    {
        return context.Parts<Part>().SelectMany(MeasuresOf).ToAsyncEnumerable();

        IEnumerable<Measure> MeasuresOf(Part part) =>
            part switch
            {
                Part.Swarm => Enum.GetValues<TestLines>().SelectMany(lines => WatchSwarm(lines, context)),
                Part.Samples => new[] { PlayPart.Football, PlayPart.Skirmish, PlayPart.Scramble }.SelectMany(sample =>
                    WatchSample(sample, context.Scaled(24))
                ),
                Part.Amoeba => AmoebaCrowd.MeasureCost(context.Scaled(200), context.Scaled(24), cancellation),
                _ => AmoebaCrowd.MeasureSight(context.Scaled(180), cancellation),
            };
    }

    /// <summary>The shares of frames with each kind of fault.</summary>
    internal static IEnumerable<Measure> Faults(string prefix, IReadOnlyList<DrawingFaults> faults)
    {
        var frames = faults.Sum(one => one.Frames);
        return [Share("jumps", one => one.Jumps), Share("freezes", one => one.Freezes), Share("gaps", one => one.Gaps)];

        Measure Share(string name, Func<DrawingFaults, int> count) =>
            Measure.Alone($"frames.{prefix}_{name}", "%", 100.0 * faults.Sum(count) / frames, $"of {frames} frames");
    }

    /// <summary>Each seed gives the viewers other lines.</summary>
    private static IEnumerable<Measure> WatchSwarm(TestLines lines, BenchContext context)
    {
        List<DrawingFaults> faults = [];
        List<bool> endings = [];
        List<double> delaysMs = [];
        for (var seed = 1; seed <= context.Repeats; seed++)
        {
            var world = new TestWorld<Swarm>((ulong)seed, new() { Lines = lines });
            var players = Enumerable.Range(0, Viewers).Select(number => world.Join($"P{number}")).ToArray();
            world.Advance(WarmUpSeconds);
            var enemies = Array.ConvertAll(players, player => player.Record<Swarm.Enemy, int>());
            var shots = Array.ConvertAll(players, player => player.Record<Swarm.Shot, int>());
            world.Advance(seconds: 1);
            Array.ForEach(enemies, recording => recording.Clear());
            Array.ForEach(shots, recording => recording.Clear());
            for (var second = 0; second < context.Scaled(16); second++)
            {
                world.Advance(seconds: 1);
                delaysMs.AddRange(players.Select(player => (double)player.SmoothDelayMs));
            }

            faults.AddRange(enemies.Select(recording => recording.Measure(enemy => (enemy.At.X, enemy.At.Y))));
            endings.AddRange(shots.SelectMany(recording => AreEndingsTrue(recording.Frames)));
        }

        var name = lines.ToString().ToLowerInvariant();
        var note = $"of {endings.Count} shots vanish with their event, within a tick's travel of their last position";
        return
        [
            Measure.Alone($"frames.shots_{name}", "%", 100 * endings.Average(isTrue => isTrue ? 1.0 : 0), note),
            Measure.Alone($"frames.delay_{name}", "ms", delaysMs.Average(), $"the mean; at most {delaysMs.Max()}"),
            .. Faults($"swarm_{name}", faults),
        ];
    }

    /// <summary>
    /// For each hit: whether the frame of its event, or the one before, is the shot's last, at its end.
    /// </summary>
    private static IEnumerable<bool> AreEndingsTrue(IReadOnlyList<TestFrame<Swarm.Shot>> frames)
    {
        for (var i = 1; i < frames.Count - 1; i++)
        {
            foreach (var hit in frames[i].Events.OfType<Swarm.Hit>())
            {
                var last = Find(i, hit) ?? Find(i - 1, hit);
                yield return Find(i + 1, hit) is null
                    && last is not null
                    && Vector2.Distance(last.At, hit.At) <= Swarm.ShotStride;
            }
        }

        Swarm.Shot? Find(int frame, Swarm.Hit hit) => frames[frame].Rows.FirstOrDefault(shot => shot.Id == hit.Shot);
    }

    /// <summary>Respawns, kick-offs and bots that stop for a moment count as faults too.</summary>
    private static IEnumerable<Measure> WatchSample(PlayPart sample, int seconds)
    {
        const double FrameSeconds = 1 / 60.0;
        var setup = new Setup(sample);
        var server = setup.Apply(new Egregore.Server.AuthorityOptions());
        var options = new TestWorldOptions { Lines = TestLines.Rough, Server = server };
        var world = new TestWorld(setup.CreateGame, seed: 1, options);
        var players = Enumerable.Range(0, setup.Players).Select(number => world.Join($"Bot{number}")).ToArray();
        var bots = players.Select((player, i) => setup.CreateBot(new LinesPlayer(player, world.Clock), i)).ToArray();
        Play(WarmUpSeconds);
        var measures = Array.ConvertAll(players[..Viewers], Record);
        Play(seconds);
        return Faults(sample.ToString().ToLowerInvariant(), Array.ConvertAll(measures, measure => measure()));

        Func<DrawingFaults> Record(TestPlayer player)
        {
            if (sample == PlayPart.Football)
            {
                var discs = player.Record<Movement.Disc, int>();
                return () => discs.Measure(disc => (disc.At.X, disc.At.Y));
            }

            var bodies = player.RecordPlayers();
            return () => bodies.Measure(body => (body.X, sample == PlayPart.Scramble ? body.Z : body.Y));
        }

        void Play(int playedSeconds)
        {
            for (var frame = 0; frame < playedSeconds / FrameSeconds; frame++)
            {
                Array.ForEach(bots, bot => bot.Frame(world.NowMs));
                world.Advance(FrameSeconds);
            }
        }
    }
}
