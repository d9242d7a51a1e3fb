using System.Collections.Concurrent;
using Egregore.Kernels;
using Egregore.Kernels.Rays;
using Egregore.Modules;
using Egregore.Tasks;
using Egregore.Voxels;
using Egregore.Wire;
using Egregore.Work;

namespace Egregore.Photos.Server;

/// <summary>
/// Checks players' requests for photos, and runs their tiles as cosmetic tasks, for which the player pays. The server
/// traces tiles only to audit helpers.
/// </summary>
internal sealed class PhotoHost : WorldModule, ISettlements
{
    // The photos in progress in a world, and the shortest time between the starts of one player's.
    private const int PhotosMax = 16;
    private const int EverySeconds = 5;
    private const int RecentPlayersMax = 1_024;

    // How far the camera may be from the player, in blocks.
    private const int CameraDistanceMax = 8;
    private const int AspectMax = 4;
    private const int TileBits = 16;

    private readonly PhotoOptions _options;
    private readonly IPhotoSource _source;
    private readonly IWorldHost _world;
    private readonly ulong _tag;
    private readonly IWorkHost _work;
    private readonly KernelHash _kernel = KernelModules.HashOf("ray-tile");
    private readonly List<Photo> _photos = [];
    private readonly Dictionary<PeerId, long> _startedMs = [];
    private readonly ConcurrentQueue<Result> _results = new();

    // A moving average, which starts at the fuel of a ray in a typical scene.
    private double _rayFuel = 12_000;
    private uint _serial;

    public PhotoHost(PhotoOptions options, IPhotoSource source, IWorkHost work, IWorldHost world)
    {
        (_options, _source, _work, _world) = (options, source, work, world);
        _tag = work.Listen(this);
    }

    public override bool IsIdle => _photos.Count == 0;

    public override void Receive(PeerId player, ReadOnlySpan<byte> message, long nowMs)
    {
        var isValid = PhotoRequest.TryRead(message, out var request) == VerifyError.None && request!.Photo != 0;
        if (isValid && request!.Cancel)
            _photos.Find(photo => photo.Player == player && photo.Number == request.Photo)?.End(PhotoEnd.Cancelled);
        else if (
            (
                isValid
                    ? Problem(player, request!, nowMs) ?? Start(player, request!, nowMs)
                    : "not a request for a photo"
            ) is
            { } problem
        )
        {
            Photo.Send(
                _world,
                player,
                new()
                {
                    Photo = request?.Photo ?? 0,
                    End = PhotoEnd.Refused,
                    Text = problem,
                }
            );
        }
    }

    public override void Stop()
    {
        _work.StopListening(_tag);
        _photos.ForEach(photo => photo.End(PhotoEnd.Cancelled));
    }

    public override void PlayerLeft(PeerId player) => RunningOf(player)?.End(PhotoEnd.Cancelled);

    public override void Poll(long nowMs)
    {
        if (!_results.IsEmpty)
            Tick(nowMs);
    }

    public override void Tick(long nowMs)
    {
        for (var left = _results.Count; left > 0 && _results.TryDequeue(out var result); left--)
        {
            if (_photos.Find(photo => photo.Serial == result.Key >> TileBits) is not { HasEnded: false } found)
                continue;
            var tile = (ushort)result.Key;
            found.Settle(tile, result.Outcome, result.Output, nowMs);
            // Players are charged by this estimate, so only the server's own measurements count.
            if (result.MeasuredFuel is { } fuel && result.Outcome != TaskOutcome.Failed)
                _rayFuel += ((fuel / RaysOf(found.ViewOf(tile))) - _rayFuel) / 5;
        }

        foreach (var photo in _photos)
            photo.Advance(Submit, nowMs);
        _photos.RemoveAll(photo => photo.HasEnded);
    }

    // Under the coordinator's lock.
    void ISettlements.Settled(in Settlement settlement)
    {
        var fuel = settlement.By == VerifiedBy.Truth ? settlement.Fuel : (ulong?)null;
        _results.Enqueue(
            new(settlement.Tag & IWorkHost.KeyMask, settlement.Outcome, settlement.Output.ToArray(), fuel)
        );
        _world.Wake();
    }

    private static double RaysOf(in RayView view) => view.Tile.Width * view.Tile.Height * view.Samples;

    private Photo? RunningOf(PeerId player) => _photos.Find(photo => photo.Player == player && !photo.HasEnded);

    /// <returns>Why it is refused, or null.</returns>
    private string? Start(PeerId player, PhotoRequest request, long nowMs)
    {
        if (PhotoScene.Cut(_source, _world.Transactor.Db, request) is not { } scene)
            return "the eye is too far above or below the world";
        _startedMs[player] = nowMs;
        _serial = (_serial + 1) & (uint)(IWorkHost.KeyMask >> TileBits);
        _photos.Add(
            new Photo(_serial, scene, _world, _work)
            {
                Number = request.Photo,
                Player = player,
                StartedMs = nowMs,
            }
        );
        _photos[^1].Advance(Submit, nowMs);
        return null;
    }

    private string? Problem(PeerId player, PhotoRequest request, long nowMs)
    {
        var (shorter, longer) = (Math.Min(request.Width, request.Height), Math.Max(request.Width, request.Height));
        if (!_options.Enabled)
            return "this server takes no photos";
        if (_world.IsOverloaded)
            return "the world is too busy for photos";
        if (shorter < 16 || longer > _options.SideMax)
            return $"a photo has 16 to {_options.SideMax} pixels a side";
        if (longer > AspectMax * shorter)
            return $"a photo is at most {AspectMax} times wider than high, or higher than wide";
        if (request.Samples == 0 || (long)shorter * longer * request.Samples > _options.SamplesMax)
            return $"a photo has at most {_options.SamplesMax} rays, and at least one for each pixel";
        if (request is not { Yaw: >= -7 and <= 7, Pitch: >= -1.6f and <= 1.6f, HalfHeight: >= 0.05f and <= 1.5f })
            return "the camera's angles are out of range";
        if (RunningOf(player) is not null)
            return "one photo at a time";
        foreach (var (recent, startedMs) in _startedMs)
        {
            if (nowMs - startedMs >= EverySeconds * 1_000)
                _startedMs.Remove(recent);
        }

        if (_startedMs.ContainsKey(player))
            return $"one photo every {EverySeconds} seconds";
        if (_photos.Count >= PhotosMax || _startedMs.Count >= RecentPlayersMax)
            return "too many photos are in progress: try again";
        // The server's position decides, so that a photo cannot reveal distant places.
        if (_world.MotionState(player).IsEmpty || _world.Transactor.Definition.Motion is not { } motion)
            return "the server does not know where you stand";
        var feet = motion.Position(_world.MotionState(player));
        return IsFar(feet.RawX, request.X) || IsFar(feet.RawY, request.Y) || IsFar(feet.RawZ, request.Z)
            ? $"the eye is more than {CameraDistanceMax} blocks from where you stand"
            : null;

        static bool IsFar(long raw, int camera) =>
            Math.Abs((raw << 4) - camera) > CameraDistanceMax * MoveState.BlockUnits;
    }

    private SubmitResult Submit(Photo photo, int tile)
    {
        var input = new byte[RayView.Bytes];
        photo.ViewOf(tile).Write(input);
        var task = new WorkTask
        {
            Kernel = _kernel,
            World = IWorkHost.World,
            Shared = photo.Block,
            Input = input,
            DeadlineUs = _work.DeadlineUs(_work.NowMs + photo.DeadlineMs),
            Priority = TaskPriority.Background,
            Beneficiary = photo.Player,
            Payer = photo.Player,
            Origin = _world.Name,
            FuelExpected = (ulong)(_rayFuel * RaysOf(photo.ViewOf(tile))),
            Tag = _tag | ((ulong)photo.Serial << TileBits) | (uint)tile,
        };
        var result = _work.Submit(task);
        // The coordinator keeps a block only while a task uses it.
        return result.Status == SubmitStatus.UnknownBlock && _work.AddBlock(photo.Shared, out _)
            ? _work.Submit(task)
            : result;
    }

    private readonly record struct Result(ulong Key, TaskOutcome Outcome, byte[] Output, ulong? MeasuredFuel);
}
