using System.Collections.Concurrent;
using Egregore.Kernels;
using Egregore.Kernels.Rays;
using Egregore.Kernels.Work;
using Egregore.Modules;
using Egregore.Protocol;
using Egregore.Tasks;
using Egregore.Tasks.Work;
using Egregore.Voxels;

namespace Egregore.Photos.Server;

/// <summary>
/// Checks players' requests for photos, and runs their tiles as cosmetic tasks, for which the player pays. The server
/// traces tiles only to audit helpers.
/// </summary>
internal sealed class PhotoWorldModule(
    PhotoOptions options,
    IPhotoSource source,
    IWorkService work,
    IWorldModuleContext world
) : WorldModule
{
    // The limit of photos in progress in a world, and the minimum interval between one player's photos.
    private const int PhotosMax = 16;
    private const int EverySeconds = 5;
    private const int RecentPlayersMax = 1_024;

    // How far the camera may be from the player, in blocks.
    private const int CameraDistanceMax = 8;
    private const int AspectMax = 4;

    private readonly KernelHash _kernel = KernelModules.HashOf("ray-tile");
    private readonly List<Photo> _photos = [];
    private readonly Dictionary<PeerId, long> _startedMs = [];
    private readonly ConcurrentQueue<(Photo Photo, int Tile, Settlement Settlement)> _results = new();

    // A moving average, which starts at the fuel of a ray in a typical scene.
    private double _rayFuel = 12_000;
    private uint _serial;

    public override bool IsIdle => _photos.Count == 0;

    public override void Receive(PeerId player, ReadOnlySpan<byte> message, long nowMs)
    {
        var isValid = PhotoRequest.TryRead(message, out var request) == VerifyError.None && request!.Photo != 0;
        if (isValid && request!.Cancel)
        {
            _photos.Find(photo => photo.Player == player && photo.Number == request.Photo)?.End(PhotoEnd.Cancelled);
        }
        else if (
            (isValid ? Problem(player, request!, nowMs) ?? Start(player, request!, nowMs) : "invalid photo request") is
            { } problem
        )
        {
            Photo.Send(
                world,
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

    public override void Stop() => _photos.ForEach(photo => photo.End(PhotoEnd.Cancelled));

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
            var settlement = result.Settlement;
            result.Photo.Settle(result.Tile, settlement, nowMs);
            // Players are charged by this estimate, so only the server's own measurements count.
            if (settlement.By == VerifiedBy.Server)
                _rayFuel += ((settlement.Fuel / RaysOf(result.Photo.ViewOf(result.Tile))) - _rayFuel) / 5;
        }

        foreach (var photo in _photos)
            photo.Advance(Submit, nowMs);
        _photos.RemoveAll(photo => photo.HasEnded);
    }

    private static double RaysOf(in RayView view) => view.Tile.Width * view.Tile.Height * view.Samples;

    private Photo? RunningOf(PeerId player) => _photos.Find(photo => photo.Player == player && !photo.HasEnded);

    /// <returns>Why it is refused, or null.</returns>
    private string? Start(PeerId player, PhotoRequest request, long nowMs)
    {
        if (PhotoScene.Cut(source, world.Transactor.Db, request) is not { } scene)
            return "the camera is too far above or below the world";
        _startedMs[player] = nowMs;
        _photos.Add(
            new Photo(++_serial, scene, world, work)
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
        if (!options.Enabled)
            return "photos are disabled on this server";
        if (world.IsOverloaded)
            return "the world is too busy for photos";
        if (shorter < 16 || longer > options.SideMax)
            return $"a photo must have 16 to {options.SideMax} pixels per side";
        if (longer > AspectMax * shorter)
            return $"a photo's aspect ratio must be at most {AspectMax} to 1";
        if (request.Samples == 0 || (long)shorter * longer * request.Samples > options.SamplesMax)
            return $"a photo must have at most {options.SamplesMax} rays, and at least one per pixel";
        if (request is not { Yaw: >= -7 and <= 7, Pitch: >= -1.6f and <= 1.6f, HalfHeight: >= 0.05f and <= 1.5f })
            return "the camera's angles are out of range";
        if (RunningOf(player) is not null)
            return "you can take only one photo at a time";
        foreach (var (recent, startedMs) in _startedMs)
        {
            if (nowMs - startedMs >= EverySeconds * 1_000)
                _startedMs.Remove(recent);
        }

        if (_startedMs.ContainsKey(player))
            return $"you can take only one photo every {EverySeconds} seconds";
        if (_photos.Count >= PhotosMax || _startedMs.Count >= RecentPlayersMax)
            return "too many photos are in progress: try again";
        // The server's position decides, so that a photo cannot reveal distant places.
        if (world.MotionState(player).IsEmpty || world.Transactor.Definition.Motion is not { } motion)
            return "the server does not know your position";
        var feet = motion.Position(world.MotionState(player));
        return IsFar(feet.RawX, request.X) || IsFar(feet.RawY, request.Y) || IsFar(feet.RawZ, request.Z)
            ? $"the camera is more than {CameraDistanceMax} blocks from your position"
            : null;

        static bool IsFar(long raw, int camera) =>
            Math.Abs((raw << 4) - camera) > CameraDistanceMax * MoveState.BlockUnits;
    }

    private SubmitResult Submit(Photo photo, int tile)
    {
        var input = photo.ViewOf(tile).Encode();
        return work.Submit(
            new WorkTask
            {
                Kernel = _kernel,
                Shared = photo.Shared,
                Input = input,
                DeadlineMs = photo.DeadlineMs,
                Priority = TaskPriority.Background,
                Payer = photo.Player,
                Origin = world.Name,
                FuelExpected = (ulong)(_rayFuel * RaysOf(photo.ViewOf(tile))),
                OnSettled = settlement =>
                {
                    _results.Enqueue((photo, tile, settlement));
                    world.Wake();
                },
            }
        );
    }
}
