using System.Numerics;
using Egregore.Kernels;
using Egregore.Kernels.Physics;
using Egregore.Kernels.Work;
using Egregore.Tasks.Work;

namespace Egregore.Helpers;

/// <summary>
/// The load of the console's demonstration: piles of rubble that are blasted apart again and again. Each frame of
/// each pile is a real task of the physics kernel. The piles belong to no world, so it works in any game.
/// </summary>
internal sealed class BlastDemo(WorkService work, TimeProvider time)
{
    private const int Piles = 12,
        PileSide = 3,
        StepsPerFrame = 3,
        FramesPerBlast = 20,
        Seconds = 25;

    /// <summary>The server takes over a task that has found no helper in 15 % of this time.</summary>
    private const int DeadlineMs = 2_000;

    private static readonly TimeSpan FrameTime = TimeSpan.FromMilliseconds(100);
    private static readonly PhysicsSettings Settings = new() { Steps = StepsPerFrame, PairsMax = 0 };
    private static readonly PhysicsBox[] Ground = [new(-64, -2, -64, 64, 0, 64)];

    private readonly KernelHash _kernel = KernelModules.HashOf(PhysicsTask.KernelName);
    private readonly BlastPile?[] _piles = new BlastPile?[Piles];
    private int _isRunning;

    /// <summary>The latest frame of each pile.</summary>
    public BlastPile[] Scene => Array.ConvertAll(_piles, pile => pile ?? new BlastPile(null, []));

    /// <returns>Null if another blast is running.</returns>
    public async Task<BlastResult?> RunAsync(CancellationToken cancel)
    {
        if (Interlocked.Exchange(ref _isRunning, 1) == 1)
            return null;
        try
        {
            var piles = await Task.WhenAll(Enumerable.Range(0, Piles).Select(pile => RunPileAsync(pile, cancel)));
            return new BlastResult(
                piles.Sum(pile => pile.ByHelpers),
                piles.Sum(pile => pile.ByServer),
                piles.Sum(pile => pile.Failed)
            );
        }
        finally
        {
            Volatile.Write(ref _isRunning, 0);
        }
    }

    private async Task<BlastResult> RunPileAsync(int pile, CancellationToken cancel)
    {
        var (byHelpers, byServer, failed) = (0, 0, 0);
        var bodies = new PhysicsBody[PileSide * PileSide * PileSide];
        var started = time.GetTimestamp();
        await Task.Delay(FrameTime * pile / Piles, time, cancel);
        using var frames = new PeriodicTimer(FrameTime, time);
        var frame = 0;
        do
        {
            // The piles explode at different times, which keeps the load even.
            var isBlast = frame == 0 || (frame + pile) % FramesPerBlast == 0;
            var input = isBlast ? Explode(bodies, strength: 4 + (0.1f * pile) + (0.01f * frame)) : Write(bodies, []);
            var task = new WorkTask
            {
                Kernel = _kernel,
                Input = input,
                DeadlineMs = DeadlineMs,
            };
            var result = await work.RunAsync(task, cancel);
            if (result.Error is not null || !TryApply(result.Output.Span, bodies))
                failed++;
            else if (result.Level == FailoverLevel.Server)
                byServer++;
            else
                byHelpers++;
            _piles[pile] = new BlastPile(result.Helper?.ToString(), Array.ConvertAll(bodies, PoseOf));
            frame++;
        } while (time.GetElapsedTime(started).TotalSeconds < Seconds && await frames.WaitForNextTickAsync(cancel));
        return new BlastResult(byHelpers, byServer, failed);
    }

    private static float[] PoseOf(PhysicsBody body)
    {
        var (at, turn) = (body.Position, body.Rotation);
        return Array.ConvertAll([at.X, at.Y, at.Z, turn.X, turn.Y, turn.Z, turn.W], value =>
            float.IsFinite(value) ? MathF.Round(value, 2) : 0
        );
    }

    private static byte[] Explode(PhysicsBody[] bodies, float strength)
    {
        for (var i = 0; i < bodies.Length; i++)
        {
            var cell = new Vector3(i % PileSide, i / (PileSide * PileSide), i / PileSide % PileSide);
            bodies[i] = new PhysicsBody { Position = cell + new Vector3(0.5f), HalfExtents = new(0.49f) };
        }

        return Write(bodies, [new PhysicsBlast(new Vector3(1.3f, 0, 1.6f), Radius: 8, strength)]);
    }

    private static byte[] Write(PhysicsBody[] bodies, ReadOnlySpan<PhysicsBlast> blasts)
    {
        return PhysicsTask.Encode(Settings, Ground, bodies, blasts: blasts);
    }

    private static bool TryApply(ReadOnlySpan<byte> bytes, PhysicsBody[] bodies)
    {
        if (PhysicsOutput.Read(bytes, out var output) is not null || output.BodyCount != bodies.Length)
            return false;
        for (var i = 0; i < bodies.Length; i++)
        {
            var moved = output.Body(i);
            bodies[i] = bodies[i] with
            {
                Position = moved.Position,
                Rotation = moved.Rotation,
                LinearVelocity = moved.LinearVelocity,
                AngularVelocity = moved.AngularVelocity,
            };
        }

        return true;
    }
}

/// <summary>One frame of a pile.</summary>
/// <param name="Helper">The id of the helper that has computed it; null for the server.</param>
/// <param name="Bodies">Each body's position and quaternion, as seven numbers.</param>
internal sealed record BlastPile(string? Helper, float[][] Bodies);

/// <summary>The tasks of a blast, by who computed them.</summary>
internal sealed record BlastResult(int ByHelpers, int ByServer, int Failed);
