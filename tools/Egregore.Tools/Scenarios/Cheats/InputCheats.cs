using Egregore.Protocol;
using Egregore.World;

namespace Egregore.Tools.Scenarios.Cheats;

/// <summary>Chooses each input and call at the last moment: they reach the server 1 ms before their tick.</summary>
internal sealed class ZeroMargin : Modification
{
    private readonly Contestant _player;

    public ZeroMargin(Contestant player)
    {
        _player = player;
        // The middle of the tick, whatever the client's own lead is.
        player.Test.MotionClock = () =>
            player.Clock.TimeOf(DueTick) + (500.0 / player.Rules.TickRateHz) - player.Core.Player.Lead.OffsetMs;
        WaitForDeadline();
    }

    /// <summary>Whether the player also sees a frame at each deadline, as on a faster screen.</summary>
    public bool HasFastScreen { get; init; }

    private long OneWayMs => (long)Math.Ceiling(_player.Test.Network.LatencyMs) + 1;

    private long DueTick => _player.Clock.TickAt(_player.World.NowMs + OneWayMs);

    public override void AfterFrame() => _player.CloseTick();

    private void WaitForDeadline()
    {
        var clock = _player.World.Clock;
        var waitMs = _player.Clock.TimeOf(DueTick + 1) - OneWayMs - clock.NowMs;
        clock.At(((clock.NowUs / 1_000) + waitMs) * 1_000, () =>
        {
            _player.RunExtraFrame(isShown: HasFastScreen);
            WaitForDeadline();
        });
    }
}

/// <summary>Shifts the motion's clock: ahead once the player moves, or back at once.</summary>
/// <param name="player">The cheater.</param>
/// <param name="shiftMs">The maximum shift; negative for inputs that are chosen after their tick.</param>
/// <param name="msPerFrame">The shift per frame.</param>
internal sealed class ShiftedClock(Contestant player, int shiftMs, int msPerFrame) : Modification
{
    private int _shiftMs;

    public override void BeforeFrame()
    {
        var isMoving = player.Core.Player.InputAt(player.Core.Player.Tick).ContainsAnyExcept((byte)0);
        _shiftMs =
            shiftMs < 0
                ? Math.Max(shiftMs, _shiftMs - msPerFrame)
                : Math.Min(shiftMs, _shiftMs + (isMoving ? msPerFrame : 0));
        player.Test.MotionClock ??= () => player.World.NowMs + _shiftMs;
    }
}

/// <summary>Claims to have held each input for two seconds, and dates each call as far back.</summary>
internal sealed class Backdating(Contestant player) : Modification
{
    public override bool MaySend(in EnvelopeView envelope, PeerId to)
    {
        var (own, ticks) = (player.Core.Player, 2 * player.Rules.TickRateHz);
        // A signature of the true inputs would prove the claim false.
        if (!to.IsNone || !(HasInputs(envelope) || envelope.Header.Kind == Kind.Call))
            return envelope.Header.Kind != Kind.SignedInputs;
        if (envelope.Header.Kind == Kind.Call)
        {
            CallRequest.TryRead(envelope.Payload, out var call);
            var backdated = call! with { Tick = call.Tick - (uint)ticks };
            player.Send(to, Kind.Call, envelope.Header.Sequence, backdated.ToArray());
            return false;
        }

        var last = MotionClock.Expand(envelope.Header.Sequence, own.Tick);
        var inputs = Enumerable.Repeat(own.InputAt(last).ToArray(), ticks);
        player.SendInputs(to, last, 0, inputs);
        return false;
    }
}

/// <summary>Sends an input of tick 0 before each message of inputs, as if its tick count had restarted.</summary>
internal sealed class RestartedCount(Contestant player) : Modification
{
    public override bool MaySend(in EnvelopeView envelope, PeerId to)
    {
        if (to.IsNone && HasInputs(envelope))
            player.Send(to, envelope.Header.Kind, 0, envelope.Payload);
        return true;
    }
}

/// <summary>Sends each message of inputs twice.</summary>
internal sealed class RepeatedInputs(Contestant player) : Modification
{
    public override bool MaySend(in EnvelopeView envelope, PeerId to)
    {
        if (HasInputs(envelope))
            player.Send(to, envelope.Header.Kind, envelope.Header.Sequence, envelope.Payload);
        return true;
    }
}

/// <summary>Replaces every second tick's input with a state that is three steps further.</summary>
internal sealed class SkippedTicks(Contestant player) : Modification
{
    public override bool MaySend(in EnvelopeView envelope, PeerId to)
    {
        if (!to.IsNone || !HasInputs(envelope) || envelope.Header.Sequence % 2 == 0)
            return true;
        var (own, state) = (player.Core.Player, player.Core.Player.Now.ToArray());
        for (var step = 0; step < 3; step++)
            player.Step(state, own.InputAt(own.Tick), own.Tick);
        player.Send(to, Kind.Motion, own.Tick, state);
        return false;
    }
}

/// <summary>Delays all that it sends to the server, pings included, while a condition holds.</summary>
internal sealed class LagSwitch(Contestant player, int delayMs, Func<bool> isOn) : Modification
{
    private long _lastUs;

    public override bool MaySend(in EnvelopeView envelope, PeerId to)
    {
        if (!to.IsNone || envelope.HasTarget)
            return true;
        var (clock, header, payload) = (player.World.Clock, envelope.Header, envelope.Payload.ToArray());
        _lastUs = Math.Max(_lastUs, clock.NowUs + (isOn() ? delayMs * 1_000 : 0));
        clock.At(_lastUs, () =>
        {
            player.Send(to, header.Kind, header.Sequence, payload);
            player.Test.Client.Flush();
        });
        return false;
    }
}

/// <summary>Drops the server's corrections, and with them stuns and pushes.</summary>
internal sealed class IgnoredCorrections : Modification
{
    public override bool MayReceive(in EnvelopeView envelope) => envelope.Header.Kind != Kind.Motion;
}

/// <summary>Shoots at a rival that it draws in cover, and claims the last moment at which it drew it outside.</summary>
/// <param name="player">The cheater.</param>
/// <param name="isBeyondRewind">Whether it waits until that moment is older than the server rewinds.</param>
internal sealed class ForgedViewTime(Contestant player, bool isBeyondRewind) : Modification
{
    private (Position At, double ServerMs) _exposed;
    private short? _claimedMs;

    public override void AfterFrame()
    {
        if (!player.IsPlaying || player.Test.Draws(player.Rival!.Test) is not { } drawn)
            return;
        if (drawn.RawY <= ShooterGame.CoverY)
        {
            _exposed = (drawn, player.Core.FindNeighbour(player.Rival.Test.Id)!.Track.DrawnMs(0)!.Value);
            return;
        }

        var agoMs = player.Clock.TimeOf(player.Core.Player.Tick + 1) - _exposed.ServerMs;
        // A call sees the positions from the tick before its own.
        var isTooOld = agoMs - (1_000.0 / player.Rules.TickRateHz) > player.Rules.RewindMs;
        if (agoMs > short.MaxValue || isTooOld != isBeyondRewind)
            return;
        _claimedMs = (short)Math.Ceiling(agoMs);
        ShooterContest.TryShoot(player, _exposed.At);
        _claimedMs = null;
    }

    public override bool MaySend(in EnvelopeView envelope, PeerId to)
    {
        if (envelope.Header.Kind != Kind.Call || _claimedMs is not { } agoMs)
            return true;
        CallRequest.TryRead(envelope.Payload, out var call);
        var forged = call! with { Seen = [.. call.Seen.Select(seen => new SeenPlayer(seen.Handle, agoMs))] };
        player.Send(to, Kind.Call, envelope.Header.Sequence, forged.ToArray());
        return false;
    }
}
