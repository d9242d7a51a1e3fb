using Egregore.Mesh;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Peer;

/// <summary>Shows the player's predicted states to its neighbours on the mesh, and signs them.</summary>
internal sealed class MotionSender(ClientCore client)
{
    /// <summary>A state may wait while the others' extrapolation error is at most this, in 1/256 unit.</summary>
    private const int ExtrapolationErrorMax = 26;

    private readonly byte[] _sent = new byte[client.Rules.StateSizeBytes];
    private byte[] _extrapolated = new byte[client.Rules.StateSizeBytes];
    private byte[] _extrapolatedBefore = new byte[client.Rules.StateSizeBytes];
    private bool _isBroken;

    /// <summary>The low bits of the newest tick that was sent.</summary>
    public uint Tick { get; private set; }

    /// <summary>
    /// The next state does not follow from the last one, because the server has corrected the player.
    /// </summary>
    public void BreakStream() => _isBroken = true;

    public void Send(long tick, ReadOnlySpan<byte> state, long nowMs)
    {
        if (client.Server.Authority == AuthorityMode.Server)
            return;
        var isNext = (uint)tick == Tick + 1;
        // Two signed states of consecutive ticks can be a proof, so an honest client leaves a gap instead.
        var isJump = isNext && (_isBroken || client.Rules.CheckAnywhere(_sent, state, 1).Kind == VerdictKind.Reject);
        _isBroken = false;
        if (isJump)
            return;
        Publish((uint)tick, state, nowMs, mayWait: isNext && IsExtrapolated(tick, state));
        if (!client.Mesh.IsMotionWaiting)
            state.CopyTo(_extrapolated);
    }

    /// <param name="tick">The low bits of the tick.</param>
    /// <param name="state">The state after it.</param>
    /// <param name="nowMs">The host's clock.</param>
    /// <param name="mayWait">Whether peers extrapolate this state well, so it may travel with the next ones.</param>
    public void Publish(uint tick, ReadOnlySpan<byte> state, long nowMs, bool mayWait = false)
    {
        // The clock was ahead, or the low bits have wrapped.
        if (tick <= Tick)
            client.Accounts.BeginChain();
        else if (tick != Tick + 1)
            client.Accounts.SignCheckpoint();
        Tick = tick;
        state.CopyTo(_sent);
        client.Accounts.Past.TryAppend(tick, state);
        var position = client.Rules.Position(state);
        client.Mesh.Position = new MeshPosition(position.RawX, position.RawY, position.RawZ);
        client.Mesh.SendMotion(tick, state, nowMs, mayWait);
        client.Accounts.GiveAccount(nowMs);
    }

    /// <summary>Whether neighbours, who repeat the input that was sent last, draw the player about here.</summary>
    private bool IsExtrapolated(long tick, ReadOnlySpan<byte> state)
    {
        var rules = client.Rules;
        (_extrapolatedBefore, _extrapolated) = (_extrapolated, _extrapolatedBefore);
        client.Player.Extrapolate(_extrapolatedBefore, tick, _extrapolated);
        return rules.Position(_extrapolated).IsWithinRaw(ExtrapolationErrorMax, rules.Position(state));
    }
}
