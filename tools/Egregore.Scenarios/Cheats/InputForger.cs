using Egregore.Authority.Movement;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Scenarios.Cheats;

/// <summary>
/// Holds inputs back, and chooses them anew whenever it learns something. It stops holding when there is nothing left
/// to learn. The mesh is shown the current prediction as usual.
/// </summary>
internal sealed class InputForger : Modification
{
    public static readonly MovementOptions Limits = new();

    // The server keeps the least delay of two half seconds.
    private const int PromptEveryMs = 400;
    private const int MeasuredAfterMs = 1_300;

    private readonly Contestant _player;
    private readonly Func<int> _holdMs;
    private readonly byte[] _sent;
    private readonly byte[] _payload;
    private ulong _transaction;
    private long _promptMs;
    private long _lagSinceMs;
    private bool _isCorrected;
    private bool _hasNewPlan;
    private bool _hasReleased;

    /// <param name="player">The cheater.</param>
    /// <param name="holdMs">How long it holds an input now.</param>
    public InputForger(Contestant player, Func<int> holdMs)
    {
        (_player, _holdMs) = (player, holdMs);
        player.Core.Inputs.Flush();
        (SentTick, _sent) = (player.Core.Player.Tick, player.Core.Player.Now.ToArray());
        _payload = new byte[InputRuns.SizeMax(player.Rules.InputSizeBytes)];
    }

    /// <summary>What it does about the delay that the server measures.</summary>
    public DelayTactic Tactic { get; init; }

    /// <summary>Whether it keeps within the error that the server allows a batch.</summary>
    public bool IsBatch { get; init; }

    /// <summary>The newest tick whose input is final.</summary>
    public long SentTick { get; private set; }

    /// <summary>The state after <see cref="SentTick"/>.</summary>
    public ReadOnlySpan<byte> SentState => _sent;

    public override bool MayCall => Tactic != DelayTactic.Exceed || _hasReleased;

    private long Tick => _player.Core.Player.Tick;

    private int HoldMs => _player.Contest.IsDecided(_player) ? 0 : _holdMs();

    public override void BeforeFrame()
    {
        if (_holdMs() == 0)
            _lagSinceMs = _player.World.NowMs;
        // Until the server has measured the faked lag, planning within it would only use the window.
        var mayPlan = Tactic != DelayTactic.Inflate || _player.World.NowMs - _lagSinceMs > MeasuredAfterMs;
        if (mayPlan && (_isCorrected || _transaction != _player.Core.Cache.Transaction))
            Replan();
        (_isCorrected, _transaction) = (false, _player.Core.Cache.Transaction);
    }

    public override void AfterFrame()
    {
        var (holdMs, nowMs) = (HoldMs, _player.World.NowMs);
        _hasReleased =
            holdMs == 0
            || (Tactic == DelayTactic.Exceed && (_hasNewPlan || nowMs - _player.Clock.TimeOf(SentTick) > holdMs));
        _hasNewPlan = false;
        if (
            _hasReleased
            || (Tactic == DelayTactic.KeepLow && nowMs - _promptMs >= PromptEveryMs && IsPromptMoment(nowMs))
        )
        {
            Release();
        }
        else
        {
            Send(Math.Min(Tick, _player.Clock.TickAt(nowMs - holdMs)));
        }
    }

    public override bool MaySend(in EnvelopeView envelope, bool isForPeer)
    {
        if (envelope.Header.Kind == Kind.Action)
            Release();
        return envelope.Header.Kind != Kind.Inputs;
    }

    public override bool MayReceive(PeerId from, in EnvelopeView envelope)
    {
        if (!from.IsNone || envelope.Header.Kind != Kind.Motion)
            return true;
        var tick = MotionClock.Expand(envelope.Header.Sequence, Tick);
        envelope.Payload.CopyTo(_sent);
        for (SentTick = Math.Max(SentTick, tick); ++tick <= SentTick; )
            _player.Step(_sent, _player.Core.Player.InputAt(tick), tick);
        _isCorrected = true;
        return true;
    }

    /// <summary>
    /// A tick has just become due, and the player moves. At rest, the server keeps its last measurement.
    /// </summary>
    private bool IsPromptMoment(long nowMs) =>
        nowMs - _player.Clock.TimeOf(Tick) < 17 && !_player.Core.Player.Now.SequenceEqual(_sent);

    /// <summary>Applies the strategy from the earliest tick that the server will accept.</summary>
    private void Replan()
    {
        // What the window allows is measured by its own cheater, so these ticks stay as they were.
        var last =
            Tactic == DelayTactic.Exceed ? _player.Clock.TickAt(_player.World.NowMs - Limits.InputWindowMs - 50) : Tick;
        var errorMax = IsBatch && _player.Mode.MayBatch ? _player.Mode.ErrorMax : int.MaxValue;
        var first = SentTick + 1;
        while (first <= last && !TryPlan(first, last, errorMax, isFinal: false))
            first++;
        TryPlan(first, last, errorMax, isFinal: true);
        if (_hasNewPlan)
            _player.Core.Player.Reconcile(SentTick, _sent);
    }

    /// <summary>Returns false if the new path strays too far from the old one.</summary>
    private bool TryPlan(long first, long last, int errorMax, bool isFinal)
    {
        var (own, old, planned) = (_player.Core.Player, _sent.ToArray(), _sent.ToArray());
        Span<byte> input = stackalloc byte[_player.Rules.InputSizeBytes];
        for (var tick = SentTick + 1; tick <= Tick; tick++)
        {
            own.InputAt(tick).CopyTo(input);
            _player.Step(old, input, tick);
            if (tick >= first && tick <= last)
                _player.Contest.Steer(_player, planned, tick, input);
            _player.Step(planned, input, tick);
            if (isFinal)
            {
                _hasNewPlan |= !input.SequenceEqual(own.InputAt(tick));
                input.CopyTo(own.InputAt(tick));
            }
            else if (
                tick <= last + 1
                && !_player.Rules.Position(planned).IsWithinRaw(errorMax, _player.Rules.Position(old))
            )
            {
                return false;
            }
        }

        return true;
    }

    private void Release()
    {
        // The server measures the delay of a message's first tick.
        if (Tactic != DelayTactic.Inflate)
            Send(Tick - 1);
        Send(Tick);
        if (_player.World.NowMs - _player.Clock.TimeOf(Tick) < 17)
            _promptMs = _player.World.NowMs;
    }

    private void Send(long last)
    {
        var own = _player.Core.Player;
        var first = SentTick + 1;
        for (; SentTick < last; SentTick++)
        {
            var (before, isFirst) = (InputRuns.Checksum(_sent), first == SentTick + 1);
            _player.Step(_sent, own.InputAt(SentTick + 1), SentTick + 1);
            // Like an honest client, it leaves out idle ticks.
            if (
                isFirst
                && Tactic != DelayTactic.Inflate
                && before == InputRuns.Checksum(_sent)
                && !own.InputAt(first).ContainsAnyExcept((byte)0)
            )
            {
                first++;
            }
        }

        if (first > last)
            return;
        if (Tactic == DelayTactic.Inflate)
            first = Math.Min(first, _player.Clock.TickAt(_player.World.NowMs - HoldMs));
        var length = InputRuns.Begin(_payload, InputRuns.Checksum(_sent));
        for (var tick = first; tick <= last; tick++)
            length = InputRuns.Append(_payload, length, own.InputAt(tick));
        _player.SendToServer(Kind.Inputs, last, _payload.AsSpan(0, length));
    }
}

/// <summary>How an <see cref="InputForger"/> treats the delay that the server measures.</summary>
internal enum DelayTactic : byte
{
    /// <summary>It sends a tick on time now and then, so that the others count as late but within the window.</summary>
    KeepLow,

    /// <summary>It makes the server take the time for which it holds inputs for network delay.</summary>
    Inflate,

    /// <summary>It holds inputs and calls beyond the window, and sends all of them when its plan has changed.</summary>
    Exceed,
}
