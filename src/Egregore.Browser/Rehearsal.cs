using Egregore.Internal;
using Egregore.World;

namespace Egregore.Browser;

/// <summary>Warms .NET up in short slices, by starting a copy of the game that is thrown away.</summary>
/// <remarks>
/// The interpreter translates each method at its first call, which is most of a game's start. That work cannot be
/// suspended, but it is never repeated. So a stage that has used up its slice is abandoned at a
/// <see cref="Checkpoint"/>. The next slice runs it again, gets there quickly, and goes on.
/// </remarks>
internal sealed class Rehearsal
{
    private const int SliceMs = 15;
    private const int FrameMs = 50;

    private readonly List<Action> _stages;
    private readonly Action _createTab;
    private BrowserClient _tab = null!;

    // The checkpoints of the current stage: those of this slice, and those of earlier ones.
    private int _reached;
    private int _warm;
    private long _startMs;
    private long _endMs;
    private bool _isAbandoned;

    public Rehearsal(Func<Game> createGame, ulong seed, string[] tables)
    {
        Game game = null!;
        WorldDefinition world = null!;
        _createTab = () => _tab = new BrowserClient(game, world, "", new(), tables, [], 0);
        _stages =
        [
            () => game = createGame(),
            () => world = WorldDefinition.Of(game, new WorldOptions { Seed = seed }),
            _createTab,
        ];
    }

    /// <summary>Adds the takeover of a thin client's session, and the first frames.</summary>
    public void AddSession(byte[] session, byte[] known, long nowMs)
    {
        _stages.Add(() =>
        {
            _createTab();
            _tab.TakeOver(session, known, nowMs);
        });
        _stages.Add(Step);
        _stages.Add(() =>
        {
            // The trimmer needs to see this property.
            if (_tab.Core.World.IsRollback)
                AddTicks(_tab.Core.Rollback!, Step);
        });

        void Step() => _tab.Step(nowMs += FrameMs, 0, new byte[_tab.Core.World.Motion!.InputSizeBytes]);
    }

    /// <summary>Returns false if there was nothing left to do.</summary>
    public bool RunSlice()
    {
        if (_stages.Count == 0)
            return false;
        _reached = 0;
        _isAbandoned = false;
        _startMs = Environment.TickCount64;
        _endMs = _startMs + SliceMs;
        Checkpoint.Reached = OnCheckpoint;
        try
        {
            _stages[0]();
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // If the game is at fault, its real start reports that.
        }

        Checkpoint.Reached = null;
        if (!_isAbandoned)
        {
            _stages.RemoveAt(0);
            _warm = 0;
        }

        return true;
    }

    private void AddTicks(Client.Core.RollbackClient rollback, Action step)
    {
        var (replica, keyframe) = (rollback.Replica, rollback.Improvise());
        replica.Failed = null;
        _stages.Add(() => replica.Load(keyframe));
        _stages.Add(() =>
        {
            replica.Load(keyframe);
            replica.Advance(replica.Tick + 1);
        });
        _stages.Add(() =>
        {
            // A frame cannot be run again.
            Checkpoint.Reached = null;
            rollback.Resimulate(1);
            step();
        });
    }

    private void OnCheckpoint()
    {
        var nowMs = Environment.TickCount64;
        // On a slow device, slices grow, so that at most half of the time goes into repetition.
        if (++_reached == _warm)
            _endMs = nowMs + Math.Max(SliceMs, nowMs - _startMs);
        if (_reached <= _warm || nowMs < _endMs)
            return;
        _warm = _reached;
        _isAbandoned = true;
        throw new OperationCanceledException();
    }
}
