using System.Runtime.InteropServices;
using Egregore.Modules;
using Egregore.Protocol;
using Egregore.Tasks;

namespace Egregore.Photos.Server;

/// <summary>Checks players' requests for scenery, shares the world's time among them, and sends the answers.</summary>
/// <remarks>
/// The unit of work is the reading of one chunk from the game. Whatever else the server does for a request is converted
/// to it. The tasks are paid for separately, from the player's allowance of fuel.
/// </remarks>
internal sealed class SceneryWorldModule(SceneryOptions options, IPhotoSource source, IWorldModuleContext world)
    : WorldModule
{
    private const float EyeHeightMax = 8;

    // The limits of pending requests per world and of chunk requests per player, and each request's timeout.
    private const int RequestsMax = 256;
    private const int ChunksPerPlayerMax = 16;
    private const int RequestSeconds = 30;

    // How far a chunk may be from the player's own, in chunks.
    private const int ChunkDistanceMax = 5;

    // The range of a panorama in blocks, and the width of each of its faces in pixels.
    private const int NearMin = 4;
    private const int FarMax = 192;
    private const int WidthMin = 16;
    private const int WidthMax = 512;

    // A player's budget, in units of work.
    private const int PlayerWorkPerSecond = 100;
    private const int PlayerWorkMax = 1_000;

    private readonly List<SceneryJob> _jobs = [];

    /// <summary>A budget outlives its player's connection, and is forgotten when it is full again.</summary>
    private readonly Dictionary<PeerId, TokenBucket> _budgets = [];
    private readonly SceneryBlocks _blocks = new(source, world);
    private TaskQueue? _tasks;
    private int _firstJob;
    private int _workLeft;

    public override bool IsIdle => _jobs.Count == 0;

    private TaskQueue Tasks => _tasks ??= new TaskQueue(world);

    private CoarseTerrain Terrain => field ??= new CoarseTerrain(_blocks);

    public override void Receive(PeerId player, ReadOnlySpan<byte> message, long nowMs)
    {
        var isValid = SceneryRequest.TryRead(message, out var request) == VerifyError.None;
        if ((isValid ? Start(player, request!, nowMs) : "invalid scenery request") is { } problem)
            world.Send(player, new SceneryPart { Request = request?.Request ?? 0, Problem = problem }.ToArray());
    }

    public override void Poll(long nowMs)
    {
        if (IsIdle)
            return;
        Tasks.Poll();
        // Sending to a player whose queue is full ends its jobs, so the list may shrink meanwhile.
        for (var i = _jobs.Count - 1; i >= 0; i = Math.Min(i, _jobs.Count) - 1)
        {
            var job = _jobs[i];
            while (job.Answer is { Count: > 0 } && (job.HasFailed || HasOutboxSpace(job.Player)))
                world.Send(job.Player, job.Answer.Dequeue().ToArray());
            if (job.Answer is { Count: 0 })
                _jobs.Remove(job);
        }
    }

    public override void Tick(long nowMs)
    {
        // Work that a tick has overdrawn is deducted from the next one.
        _workLeft = Math.Min(0, _workLeft) + options.WorkPerTick;
        _firstJob = (_firstJob + 1) % Math.Max(1, _jobs.Count);
        for (var i = 0; i < _jobs.Count; i++)
        {
            var job = _jobs[(_firstJob + i) % _jobs.Count];
            if (nowMs - job.StartedMs > RequestSeconds * 1_000L)
                job.Fail("it took too long");
            else if (job.Answer is null && _workLeft > 0)
                Advance(job, nowMs);
        }

        Poll(nowMs);
        foreach (var (player, copy) in _budgets)
        {
            if (copy.TryTake(PlayerWorkMax, nowMs))
                _budgets.Remove(player);
        }
    }

    public override void PlayerLeft(PeerId player)
    {
        foreach (var job in _jobs.Where(job => job.Player == player))
            job.Fail("the player has left");
        _jobs.RemoveAll(job => job.Player == player);
    }

    public override void Stop() => _tasks?.Dispose();

    private bool HasOutboxSpace(PeerId player) => world.BytesQueued(player) < Photo.OutboxBytesMax;

    private void Advance(SceneryJob job, long nowMs)
    {
        var before = _workLeft;
        job.Advance(ref _workLeft, nowMs);
        BudgetOf(job.Player, nowMs).Charge(before - _workLeft);
    }

    private ref TokenBucket BudgetOf(PeerId player, long nowMs)
    {
        _budgets.TryAdd(player, new TokenBucket(PlayerWorkPerSecond, PlayerWorkMax, nowMs));
        return ref CollectionsMarshal.GetValueRefOrNullRef(_budgets, player);
    }

    /// <returns>Why it is refused, or null.</returns>
    private string? Start(PeerId player, SceneryRequest request, long nowMs)
    {
        if (!options.Enabled)
            return "scenery is disabled on this server";
        if (world.IsOverloaded || _jobs.Count >= RequestsMax)
            return "the world is too busy";
        if (Tasks.HelperCount == 0)
            return "there is no helper";
        // The server's position decides what a player gets, so scenery cannot reveal distant places.
        if (world.MotionState(player).IsEmpty || world.Transactor.Definition.Motion is not { } motion)
            return "the server does not know your position";
        var feet = motion.Position(world.MotionState(player));
        var isChunk = request.Kind == SceneryKind.Chunk;
        if ((isChunk ? ChunkProblem(player, request, feet) : PanoramaProblem(player, request)) is { } problem)
            return problem;
        // The work is charged as it is done, so a player can run into debt by the requests that it has in progress.
        if (!BudgetOf(player, nowMs).TryTake(1, nowMs))
            return "your budget for scenery is used up";

        var caller = new SceneryCaller(player, request.Request, nowMs, Tasks);
        _jobs.Add(isChunk ? new ChunkJob(caller, _blocks, request) : new PanoramaJob(caller, Terrain, request, feet));
        return null;
    }

    private string? ChunkProblem(PeerId player, SceneryRequest request, Position feet)
    {
        var distance = Math.Max(
            Math.Abs(request.ChunkX - Math.Floor(feet.X / SceneryBlocks.ChunkSide)),
            Math.Abs(request.ChunkZ - Math.Floor(feet.Z / SceneryBlocks.ChunkSide))
        );
        if (distance > ChunkDistanceMax)
            return $"the chunk is more than {ChunkDistanceMax} chunks from your position";
        return _jobs.Count(job => job is ChunkJob && job.Player == player) >= ChunksPerPlayerMax
            ? $"you can request at most {ChunksPerPlayerMax} chunks at a time"
            : null;
    }

    private string? PanoramaProblem(PeerId player, SceneryRequest request)
    {
        if (request.Kind != SceneryKind.Panorama)
            return "invalid scenery request";
        if (request.Width < WidthMin || request.Width > WidthMax)
            return $"a panorama's faces must be {WidthMin} to {WidthMax} pixels wide";
        if (request.Near < NearMin || request.Far <= request.Near || request.Far > FarMax)
            return $"a panorama's near and far distances must be between {NearMin} and {FarMax} blocks";
        if (request.EyeHeight is not (>= 0 and <= EyeHeightMax))
            return $"the eye height must be 0 to {EyeHeightMax} blocks";
        return _jobs.Exists(job => job is PanoramaJob && job.Player == player) ? "only one panorama at a time" : null;
    }
}
