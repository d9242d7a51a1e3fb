using Egregore.Mesh;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Peer;

/// <summary>Sends the player's own motion states to the mesh, and as many as it needs to the server.</summary>
internal sealed class MotionSender(ClientCore client)
{
    private const int TurnMs = 1_000;

    private readonly byte[] _signedState = new byte[client.Rules.StateSizeBytes];
    private readonly byte[] _gatheredStates = new byte[ProtocolLimits.StatesTogetherMax * client.Rules.StateSizeBytes];
    private int _gathered;
    private Position? _toldTruth;
    private long _toldTruthMs;
    private long _turn;
    private bool _isTurnTaken;
    private int _restTicks;
    private uint _attendEvery = 1;
    private uint _attendUntil;
    private long _attendTurn;
    private int _attendTogether = 1;

    /// <summary>The tick of the newest state.</summary>
    public uint Tick { get; private set; }

    /// <summary>Whether the next state is no step from the last one, however near it is.</summary>
    public bool WasPut { get; set; }

    /// <summary>
    /// Whether this is the moment to tell truth what can wait. All players do that at truth's full seconds: many
    /// messages at once cost truth a fifth of what they cost one by one.
    /// </summary>
    public bool IsTurn { get; private set; }

    /// <summary>The ticks without movement after which the player counts as at rest.</summary>
    private int RestTicks => client.Rules.TickRateHz / 5;

    /// <summary>Turns come at full seconds, and no two of them are quite as long.</summary>
    public static bool IsDue(long lastMs, int everyMs, long nowMs) => nowMs - lastMs >= everyMs - (TurnMs / 2);

    /// <summary>Returns whether a new second has begun on the server's clock.</summary>
    public bool AwaitTurn(long nowMs)
    {
        var turn = (nowMs + client.TruthOffsetMs) / TurnMs;
        var isNew = turn != _turn;
        _turn = turn;
        if (isNew)
            _isTurnTaken = false;
        IsTurn = isNew || (IsTurn && !_isTurnTaken);
        return isNew;
    }

    public void OnWelcome() => _toldTruth = null;

    public void OnServerClosed() => _gathered = 0;

    /// <summary>Sends the newest state before the player leaves, so that the next session starts there.</summary>
    public void SendLast()
    {
        if (_toldTruth is not null)
            client.Server.Send(Kind.Motion, Tick, _signedState);
    }

    public void Send(ReadOnlySpan<byte> state, long nowMs, bool mayWait)
    {
        if (state.Length != client.Rules.StateSizeBytes)
        {
            throw new ArgumentException(
                $"a state has {client.Rules.StateSizeBytes} bytes, not {state.Length}",
                nameof(state)
            );
        }

        // What does not follow from the state before was truth's or the game's doing: the player was put somewhere. It
        // begins a new chain, so that nobody can take it for a step.
        if (Tick > 0 && (WasPut || client.Rules.CheckAnywhere(_signedState, state, 1).Kind == VerdictKind.Reject))
            client.Accounts.BeginChain();
        WasPut = false;

        state.CopyTo(_signedState);
        var tick = ++Tick;
        client.Accounts.Past.TryAppend(tick, state);
        var position = client.Rules.Position(state);
        var place = new MeshPosition(position.X, position.Y, position.Z);
        _restTicks = place == client.Mesh.Position ? _restTicks + 1 : 0;
        client.Mesh.Position = place;
        client.Cache.States.Set(client.Self, state);
        if (client.Server.Authority != AuthorityMode.Server)
            client.Mesh.SendMotion(tick, state, nowMs, mayWait);
        if (client.Server.IsLive && IsForTruth(tick, position, nowMs))
        {
            _toldTruth = position;
            _toldTruthMs = nowMs;
            TellTruth(tick, state);
            client.Server.Ping(nowMs);
        }

        _isTurnTaken = IsTurn;
        if (client.Server.Authority != AuthorityMode.Server)
            client.Accounts.GiveAccount(nowMs);
    }

    /// <summary>
    /// Truth is told each step where it decides, else a place now and then, and for a while as often as it asked. It
    /// also hears soon where the client core came to rest: that is where a new connection begins.
    /// </summary>
    private bool IsForTruth(uint tick, Position position, long nowMs) =>
        client.Server.Authority == AuthorityMode.Server
        || _toldTruth is null
        || (tick <= _attendUntil && IsAttended(nowMs))
        // A border may run between any two cells.
        || (
            client.World.ZoneCells > 0
            && Cell.Of(position, client.Rules.IsFlat) != Cell.Of(_toldTruth.Value, client.Rules.IsFlat)
        )
        // Others may build where somebody stood, and not where it stands, as soon as truth knows it.
        || (_restTicks == RestTicks && position != _toldTruth)
        || (
            IsTurn
            && (
                (_restTicks >= RestTicks && position != _toldTruth)
                || (
                    IsDue(_toldTruthMs, client.Options.PlaceMs, nowMs)
                    && (client.Server.Authority == AuthorityMode.Hybrid || position != _toldTruth)
                )
            )
        );

    /// <summary>Clients that send the server only some of their steps also send them at the same moments.</summary>
    private bool IsAttended(long nowMs)
    {
        if (_attendEvery == 1)
            return true;
        var turn = (nowMs + client.TruthOffsetMs) * client.Rules.TickRateHz / (1_000 * _attendEvery);
        if (turn == _attendTurn)
            return false;
        _attendTurn = turn;
        return true;
    }

    /// <summary>Sends the state, or keeps it until as many are there as truth wants together.</summary>
    private void TellTruth(uint tick, ReadOnlySpan<byte> state)
    {
        if (_gathered == 0 && (tick > _attendUntil || _attendTogether == 1))
        {
            client.Server.Send(Kind.Motion, tick, state);
            return;
        }

        state.CopyTo(_gatheredStates.AsSpan(_gathered++ * state.Length));
        if (_gathered < _attendTogether && tick < _attendUntil)
            return;
        client.Server.Send(Kind.Motion, tick, _gatheredStates.AsSpan(0, _gathered * state.Length));
        _gathered = 0;
    }

    public void Attended(in AttendView wish)
    {
        // What is gathered goes on with the next tick, unless that is not told.
        if (wish.Every > 1)
            _gathered = 0;
        _attendTogether = wish.Every > 1 ? 1 : Math.Clamp((int)wish.Together, 1, ProtocolLimits.StatesTogetherMax);
        _attendEvery = Math.Max(1u, wish.Every);
        _attendUntil = Tick + wish.Ticks;
    }
}
