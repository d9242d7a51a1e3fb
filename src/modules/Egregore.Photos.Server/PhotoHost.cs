using System.Collections.Concurrent;
using Egregore.Kernels;
using Egregore.Kernels.Rays;
using Egregore.Modules;
using Egregore.Tasks;
using Egregore.Voxels;
using Egregore.Wire;
using Egregore.Work;
using Egregore.World;

namespace Egregore.Photos.Server;

/// <summary>
/// Pictures that players ask for, on truth's thread: the scene is cut once, its tiles go to helpers as cosmetic tasks
/// of the world's, and each is sent to the asker when it is answered. Truth traces none.
/// </summary>
internal sealed class PhotoHost : WorldModule
{
    private const byte TileMessage = 1,
        StateMessage = 2;

    private const int TellEveryMs = 250,
        ForgetEveryMs = 1_000,
        TileBits = 16;

    /// <summary>
    /// What may wait in an asker's outbox, bytes, before tiles wait here: far below what closes a slow consumer.
    /// </summary>
    public const int OutboxBytesMax = 256 * 1024;

    /// <summary>Fuel of a ray, before this world's were measured: about what a land of blocks takes.</summary>
    private const double RayFuel = 12_000,
        FuelWeight = 0.2;

    private readonly PhotoOptions _options;
    private readonly IPhotoSource _source;
    private readonly IWorldHost _world;
    private readonly IWorkHost _work;
    private readonly KernelHash _kernel = KernelModules.HashOf("ray-tile");
    private readonly Dictionary<uint, Photo> _photos = [];
    private readonly Dictionary<PeerId, long> _startedMs = [];
    private readonly ConcurrentQueue<Answer> _answers = new();
    private double _rayFuel = RayFuel;
    private long _forgotMs;
    private uint _serial;

    public PhotoHost(PhotoOptions options, IPhotoSource source, IWorkHost work, IWorldHost world)
    {
        (_options, _source, _work, _world) = (options, source, work, world);
    }

    public override bool IsIdle => _photos.Count == 0;

    /// <summary>A player asks for a picture, or cancels it. An overloaded world begins none.</summary>
    public override void Receive(PeerId player, ReadOnlySpan<byte> message, long nowMs)
    {
        if (PhotoRequest.TryRead(message, out var request) != VerifyError.None || request!.Photo == 0)
        {
            Refuse(player, 0, "not a request for a picture");
            return;
        }

        if (request.Cancel)
        {
            if (Of(player) is { } running && running.Number == request.Photo)
                End(running, PhotoEnd.Cancelled, "");
            return;
        }

        if (Problem(player, request, nowMs) is { } problem)
        {
            Refuse(player, request.Photo, problem);
            return;
        }

        if (PhotoScene.Cut(_source, _world.Transactor.Db, request) is not { } scene)
        {
            Refuse(player, request.Photo, "the eye is too far above or below the world");
            return;
        }

        _startedMs[player] = nowMs;
        var photo = new Photo(++_serial, request.Photo, player, scene, nowMs) { Pace = new TilePace(_options) };
        _photos.Add(photo.Serial, photo);
        Advance(photo, nowMs);
        Tell(photo, PhotoEnd.None, "", nowMs);
    }

    public override void Stop()
    {
        foreach (var photo in _photos.Values.ToArray())
            End(photo, PhotoEnd.Cancelled, "");
    }

    public override void PlayerLeft(PeerId player)
    {
        if (Of(player) is { } photo)
            End(photo, PhotoEnd.Cancelled, "");
    }

    public override void Poll(long nowMs)
    {
        if (_answers.IsEmpty)
            return;
        for (var left = _answers.Count; left > 0 && _answers.TryDequeue(out var answer); left--)
        {
            if (_photos.TryGetValue((uint)(answer.Key >> TileBits), out var photo))
                Apply(photo, (int)(answer.Key & ((1 << TileBits) - 1)), answer, nowMs);
        }

        foreach (var photo in _photos.Values.ToArray())
            Advance(photo, nowMs);
    }

    public override void Tick(long nowMs)
    {
        Poll(nowMs);
        foreach (var photo in _photos.Values.ToArray())
        {
            Advance(photo, nowMs);
            if (nowMs - photo.StartedMs > _options.PhotoSeconds * 1_000L)
                End(photo, PhotoEnd.Unfinished, "the picture took too long");
            else if (nowMs - photo.Told.AtMs >= TellEveryMs)
                Tell(photo, PhotoEnd.None, "", nowMs);
        }

        if (nowMs - _forgotMs < ForgetEveryMs)
            return;
        _forgotMs = nowMs;
        foreach (var (peer, startedMs) in _startedMs)
        {
            if (nowMs - startedMs >= _options.EverySeconds * 1_000L)
                _startedMs.Remove(peer);
        }
    }

    // Under the coordinator's lock.
    private void OnSettled(ulong key, Settlement settlement)
    {
        var output = settlement.Outcome == TaskOutcome.Confirmed ? [] : settlement.Output.ToArray();
        _answers.Enqueue(
            new Answer(key, settlement.Outcome, output, settlement.By == VerifiedBy.Server ? settlement.Fuel : null)
        );
        _world.Wake();
    }

    private Photo? Of(PeerId player)
    {
        foreach (var photo in _photos.Values)
        {
            if (photo.Player == player)
                return photo;
        }

        return null;
    }

    private string? Problem(PeerId player, PhotoRequest request, long nowMs)
    {
        if (!_options.Enabled)
            return "this server has no pictures traced";
        if (_world.IsOverloaded)
            return "the world is too busy for pictures";
        if (
            request.Width < 16
            || request.Height < 16
            || request.Width > _options.SideMax
            || request.Height > _options.SideMax
        )
        {
            return $"a picture has 16 to {_options.SideMax} pixels a side";
        }

        if (
            request.Width > PhotoScene.AspectMax * request.Height
            || request.Height > PhotoScene.AspectMax * request.Width
        )
        {
            return $"a picture is at most {PhotoScene.AspectMax} times wider than high, or higher than wide";
        }

        if (request.Samples == 0 || (long)request.Width * request.Height * request.Samples > _options.SamplesMax)
            return $"a picture has at most {_options.SamplesMax} rays, and one for each pixel";
        if (
            !(
                MathF.Abs(request.Yaw) <= 7
                && MathF.Abs(request.Pitch) <= 1.6f
                && request.HalfHeight >= PhotoScene.HalfHeightMin
                && request.HalfHeight <= PhotoScene.HalfHeightMax
            )
        )
        {
            return "the camera's angles are out of range";
        }

        if (Of(player) is not null)
            return "one picture at a time";
        if (_startedMs.TryGetValue(player, out var startedMs) && nowMs - startedMs < _options.EverySeconds * 1_000L)
        {
            return $"a picture every {_options.EverySeconds} seconds";
        }

        if (_photos.Count >= _options.PhotosMax || _startedMs.Count >= 64 * _options.PhotosMax)
            return "too many pictures are being traced: try again";
        // Who walks sees what is around; a picture is no way to look elsewhere.
        if (_world.MotionState(player).IsEmpty || _world.Transactor.Definition.Motion is not { } rules)
            return "the server does not know where you stand";
        var feet = rules.Position(_world.MotionState(player));
        var reach = (long)_options.EyeBlocksMax * MoveState.BlockUnits;
        return
            Math.Abs(((long)feet.RawX << 4) - request.X) > reach
            || Math.Abs(((long)feet.RawY << 4) - request.Y) > reach
            || Math.Abs(((long)feet.RawZ << 4) - request.Z) > reach
            ? $"the eye is more than {_options.EyeBlocksMax} blocks from where you stand"
            : null;
    }

    private void Apply(Photo photo, int tile, in Answer answer, long nowMs)
    {
        if (answer.Outcome == TaskOutcome.Failed)
        {
            if (!photo.Failed(tile, nowMs, hasHelpers: _work.HelperCount > 0))
            {
                End(
                    photo,
                    PhotoEnd.Unfinished,
                    _work.HelperCount == 0 ? "there is no helper" : "the helpers that are there do not manage it"
                );
            }

            return;
        }

        var view = photo.ViewOf(tile);
        if (
            answer.Output.Length > 0
            && RayTile.TryRead(answer.Output, view.Tile.Width, view.Tile.Height, out var pixels)
        )
        {
            photo.Answered(tile, PhotoPixels.Pack(pixels, view.Tile.Width, view.Tile.Height), nowMs);
        }

        // Players are charged by this estimate, so no helper's claim may raise it.
        if (answer.MeasuredFuel is { } fuel)
            _rayFuel += ((fuel / (double)(view.Tile.Width * view.Tile.Height * view.Samples)) - _rayFuel) * FuelWeight;

        if (answer.Outcome != TaskOutcome.Provisional)
            photo.Settled(tile);
    }

    private void Advance(Photo photo, long nowMs)
    {
        while (
            photo.Waiting > 0
            && _world.BytesQueued(photo.Player) < OutboxBytesMax
            && photo.TrySend(out var place, out var pixels)
        )
        {
            var tile = new PhotoTile
            {
                Photo = photo.Number,
                Left = (ushort)place.Left,
                Top = (ushort)place.Top,
                Width = (ushort)place.Width,
                Height = (ushort)place.Height,
                Pixels = pixels,
            };
            _world.Send(photo.Player, [TileMessage, .. tile.ToArray()]);
        }

        if (photo.IsWhole && photo.Told.Done < photo.Tiles)
            Tell(photo, PhotoEnd.Whole, "", nowMs);
        if (photo.IsWhole && photo.IsSettled)
        {
            _photos.Remove(photo.Serial);
            return;
        }

        while (
            photo.InFlight < photo.Pace.Window && photo.Waiting < _options.TilesInFlight && photo.TryAsk(out var next)
        )
        {
            if (Submit(photo, next, nowMs))
                continue;
            // The queue is full, and will not be at the next tick.
            photo.AskAgain(next);
            return;
        }
    }

    private bool Submit(Photo photo, int tile, long nowMs)
    {
        var input = photo.ViewOf(tile).Encode();
        var result = Submit(photo, tile, input);
        if (result.Taken)
            photo.Asked(tile, result.Task, nowMs);
        return result.Taken;
    }

    private SubmitResult Submit(Photo photo, int tile, byte[] input)
    {
        var view = photo.ViewOf(tile);
        return _work.Submit(
            new WorkTask
            {
                Kernel = _kernel,
                Shared = (photo.Block, photo.Shared),
                Input = input,
                DeadlineMs = photo.Pace.DeadlineMs,
                Priority = TaskPriority.Background,
                Payer = photo.Player,
                Origin = _world.Name,
                FuelExpected = (ulong)(_rayFuel * view.Tile.Width * view.Tile.Height * view.Samples),
                OnSettled = settlement => OnSettled(((ulong)photo.Serial << TileBits) | (uint)tile, settlement),
            }
        );
    }

    private void End(Photo photo, PhotoEnd end, string text)
    {
        if (!_photos.Remove(photo.Serial))
            return;
        foreach (var task in photo.Tasks)
            _work.Cancel(task);
        // A whole one, of which some tiles were still being checked, stays what was said of it.
        if (photo.Told.Done < photo.Tiles)
            Tell(photo, end, text, 0);
    }

    private void Tell(Photo photo, PhotoEnd end, string text, long nowMs)
    {
        var helpers = _work.HelperCount;
        if (
            end == PhotoEnd.None
            && photo.Told.AtMs != 0
            && (photo.Told.Done == photo.Done && photo.Told.Helpers == helpers || photo.Done == photo.Tiles)
        )
        {
            return;
        }

        photo.Told = (nowMs, photo.Done, helpers);
        var state = new PhotoState
        {
            Photo = photo.Number,
            Tiles = (ushort)photo.Tiles,
            Done = (ushort)photo.Done,
            Helpers = (ushort)Math.Min(ushort.MaxValue, helpers),
            End = end,
            Text = text,
        };
        _world.Send(photo.Player, [StateMessage, .. state.ToArray()]);
    }

    private void Refuse(PeerId player, uint photo, string text)
    {
        var state = new PhotoState
        {
            Photo = photo,
            End = PhotoEnd.Refused,
            Text = text,
        };
        _world.Send(player, [StateMessage, .. state.ToArray()]);
    }

    private readonly record struct Answer(ulong Key, TaskOutcome Outcome, byte[] Output, ulong? MeasuredFuel);
}
