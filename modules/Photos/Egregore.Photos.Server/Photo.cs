using Egregore.Kernels.Rays;
using Egregore.Kernels.Work;
using Egregore.Modules;
using Egregore.Protocol;
using Egregore.Tasks;
using Egregore.Tasks.Work;

namespace Egregore.Photos.Server;

/// <summary>One photo in progress: it submits its tiles, and sends their results to its player.</summary>
internal sealed class Photo
{
    /// <summary>Results wait while this many bytes are queued for the player, so as not to delay movement.</summary>
    public const int OutboxBytesMax = 256 * 1024;

    private const byte TileMessage = 1;
    private const byte StateMessage = 2;
    private const int ReportEveryMs = 250;
    private const int TimeoutMs = 3_600_000;

    private readonly IWorldModuleContext _world;
    private readonly IWorkService _work;
    private readonly RayView[] _views;
    private readonly (TileState State, TaskId Task, long SubmittedMs)[] _tiles;
    private readonly Queue<int> _toSubmit;
    private readonly Queue<PhotoTile> _toSend = new();
    private readonly TilePace _pace = new();
    private (long AtMs, int Done, int Helpers) _reported = (0, -1, 0);

    public Photo(uint seed, PhotoScene scene, IWorldModuleContext world, IWorkService work)
    {
        (Shared, _world, _work) = ((KernelHash.Of(scene.Shared), scene.Shared), world, work);
        _views = scene.Tiles(seed);
        _tiles = new (TileState, TaskId, long)[_views.Length];
        _toSubmit = new Queue<int>(Enumerable.Range(0, _views.Length));
    }

    private enum TileState
    {
        Waiting,
        Submitted,

        /// <summary>It has a result, which an audit may still correct.</summary>
        Provisional,
        Final,
    }

    /// <summary>The number that the client chose for this photo.</summary>
    public required uint Number { get; init; }

    public required PeerId Player { get; init; }

    public required long StartedMs { get; init; }

    /// <summary>The scene, which its tasks share.</summary>
    public (KernelHash Hash, ReadOnlyMemory<byte> Bytes) Shared { get; }

    public int DeadlineMs => _pace.DeadlineMs;

    public bool HasEnded { get; private set; }

    private int Done => _tiles.Count(tile => tile.State >= TileState.Provisional);

    public static void Send(IWorldModuleContext world, PeerId player, PhotoState state) =>
        world.Send(player, [StateMessage, .. state.ToArray()]);

    public RayView ViewOf(int tile) => _views[tile];

    /// <summary>Sends results and progress, and submits more tiles.</summary>
    public void Advance(Func<Photo, int, SubmitResult> submit, long nowMs)
    {
        if (nowMs - StartedMs > TimeoutMs)
            End(PhotoEnd.Unfinished, "the photo took too long");
        while (!HasEnded && _world.BytesQueued(Player) < OutboxBytesMax && _toSend.TryDequeue(out var result))
            _world.Send(Player, [TileMessage, .. result.ToArray()]);
        if (HasEnded)
            return;
        var (done, inFlight) = (Done, _tiles.Count(tile => tile.State == TileState.Submitted));
        while (inFlight++ < _pace.Window && _toSend.Count < TilePace.WindowMax && _toSubmit.TryPeek(out var next))
        {
            // A refused tile is tried again in the next tick.
            if (submit(this, next) is not { Taken: true } submitted)
                break;
            _tiles[_toSubmit.Dequeue()] = (TileState.Submitted, submitted.Task, nowMs);
        }

        if (done < _tiles.Length)
        {
            if (
                nowMs - _reported.AtMs >= ReportEveryMs
                && (done, _work.HelperCount) != (_reported.Done, _reported.Helpers)
            )
            {
                Report(PhotoEnd.None, "", nowMs);
            }
        }
        else if (_toSend.Count == 0)
        {
            if (_reported.Done < done)
                Report(PhotoEnd.Whole, "", nowMs);
            HasEnded |= _tiles.All(tile => tile.State == TileState.Final);
        }
    }

    /// <summary>Handles the outcome of a tile's task.</summary>
    public void Settle(int index, Settlement settlement, long nowMs)
    {
        if (HasEnded)
            return;
        var outcome = settlement.Outcome;
        ref var tile = ref _tiles[index];
        if (outcome == TaskOutcome.Failed)
        {
            var hasHelpers = _work.HelperCount > 0;
            tile.State = TileState.Waiting;
            _toSubmit.Enqueue(index);
            if (!_pace.Failed(tile.SubmittedMs, nowMs, hasHelpers))
                End(PhotoEnd.Unfinished, hasHelpers ? "the helpers did not answer in time" : "there is no helper");
            return;
        }

        if (tile.State == TileState.Submitted)
            _pace.Answered(tile.SubmittedMs, nowMs);
        tile.State = outcome == TaskOutcome.Provisional ? TileState.Provisional : TileState.Final;
        var (left, top, width, height) = _views[index].Tile;
        if (outcome == TaskOutcome.Confirmed || !RayTile.TryRead(settlement.Output.Span, width, height, out var pixels))
            return;
        _toSend.Enqueue(
            new PhotoTile
            {
                Photo = Number,
                Left = (ushort)left,
                Top = (ushort)top,
                Width = (ushort)width,
                Height = (ushort)height,
                Pixels = PhotoPixels.Pack(pixels, width, height),
            }
        );
    }

    /// <summary>Cancels its tasks, and notifies the player unless the photo was already reported as complete.</summary>
    public void End(PhotoEnd end, string text = "")
    {
        if (HasEnded)
            return;
        HasEnded = true;
        foreach (var tile in _tiles.Where(tile => tile.State is TileState.Submitted or TileState.Provisional))
            _work.Cancel(tile.Task);
        if (_reported.Done < _tiles.Length)
            Report(end, text, 0);
    }

    private void Report(PhotoEnd end, string text, long nowMs)
    {
        _reported = (nowMs, Done, _work.HelperCount);
        var state = new PhotoState
        {
            Photo = Number,
            Tiles = (ushort)_tiles.Length,
            Done = (ushort)_reported.Done,
            Helpers = (ushort)Math.Min(ushort.MaxValue, _reported.Helpers),
            End = end,
            Text = text,
        };
        Send(_world, Player, state);
    }
}
