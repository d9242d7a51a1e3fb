using System.ComponentModel;
using System.Runtime.InteropServices;
using Egregore.Client.Core;
using Egregore.Protocol;
using Egregore.World;
using Egregore.World.Replication;

namespace Egregore.Client;

/// <summary>A further player on a client's device. It shares that client's connection, rows and events.</summary>
/// <remarks>Use it on its client's thread. To call a reducer as this player, pass the seat with the call.</remarks>
public sealed class LocalSeat
{
    // A rate limit may drop a hello.
    private const int HelloIntervalMs = 1_000;

    private readonly ClientCore _client;
    private readonly Prediction _prediction;
    private readonly InputSender _inputs;
    private readonly byte[] _input;
    private Welcome? _welcome;
    private long _helloDueMs;

    internal LocalSeat(ClientCore client, RollbackClient? rollback, string name, byte number, byte attempt)
    {
        _client = client;
        Name = name;
        _input = new byte[client.Rules.InputSizeBytes];
        _prediction = new Prediction(client.Self.LocalSeat(number), client.Rules)
        {
            Lead = client.Player.Lead,
            Number = number,
            Attempt = attempt,
        };
        _inputs = new InputSender(client.Context, client.Server, client.Datagrams, _prediction, rollback: null);
        Motion = new OwnMotion(client.Context, client.Server, _prediction, _inputs, exchanges: null, rollback);
        Rejoin();
    }

    /// <summary>Its id, as in <c>ctx.Sender</c>.</summary>
    public PeerId Id => _prediction.Id;

    /// <summary>From 1. On one player's device, the same number always gives the same id.</summary>
    public int Number => _prediction.Number;

    /// <summary>The name that others see.</summary>
    public string Name { get; }

    /// <summary>Whether it has joined and its rows have arrived, and it has not left since.</summary>
    public bool IsJoined => _client.Seats.Joined.Contains(this);

    /// <summary>Why the server has refused or removed it; null if it has not.</summary>
    public string? Refusal { get; internal set; }

    /// <summary>Its predicted movement.</summary>
    public OwnMotion Motion { get; }

    internal byte Attempt => _prediction.Attempt;

    internal bool HasRows =>
        _client.Cache.Transaction >= _welcome?.Transaction
        && (_client.Rollback is null || _prediction.Track is not null);

    /// <summary>Holds an input of the game's motion, from the client's next frame until the next call.</summary>
    /// <exception cref="ArgumentException">The size differs from that of the game's input.</exception>
    public void Move<TInput>(TInput input)
        where TInput : unmanaged => Move(MemoryMarshal.AsBytes(new ReadOnlySpan<TInput>(in input)), long.MaxValue);

    /// <summary>For hosts: the same for an input's bytes; see <see cref="OwnMotion.Sample"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public void Move(ReadOnlySpan<byte> input, long nowMs)
    {
        if (input.Length != _input.Length)
            throw new ArgumentException($"The game's input has {_input.Length} bytes.", nameof(input));
        input.CopyTo(_input);
        Motion.Sample(nowMs, input);
    }

    /// <summary>Leaves the world. The other players on this device stay.</summary>
    public void Leave()
    {
        if (_client.Seats.Remove(this) && _client.IsLive)
            Send(Kind.PeerLeave, []);
    }

    /// <summary>Call it for each new connection, before any call is sent.</summary>
    internal void Rejoin()
    {
        _prediction.IsJoining = true;
        _helloDueMs = 0;
        SendHelloIfDue();
    }

    internal void Advance(double nowMs)
    {
        SendHelloIfDue();
        Motion.Advance(nowMs, _input);
    }

    /// <summary>Returns false if the message is malformed.</summary>
    internal bool Receive(Kind kind, uint sequence, ReadOnlySpan<byte> payload, bool isDatagram)
    {
        var (tick, stateBytes) = (MotionClock.Expand(sequence, Motion.Tick), _client.Rules.StateSizeBytes);
        switch (kind)
        {
            case Kind.Welcome
                when Welcome.TryRead(payload, out var welcome) == VerifyError.None
                    && welcome!.State.Length == stateBytes:
                (_welcome, _prediction.IsJoining) = (welcome, false);
                // It was a neighbour if it has lingered, or a bot has played it.
                _client.ForgetNeighbour(Id);
                Motion.OnWelcome(welcome);
                return true;
            case Kind.Motion when payload.Length > stateBytes:
                _client.Stats.Corrections += Motion.OnCorrection(tick, payload, isDatagram) ? 1 : 0;
                return true;
            case Kind.Snapshot when MemoryMarshal.TryRead(payload, out SnapshotHeader header):
                _inputs.OnReport(tick, header);
                return true;
            default:
                return false;
        }
    }

    private void SendHelloIfDue()
    {
        if (!_prediction.IsJoining || !_client.IsLive || _client.Context.NowMs < _helloDueMs)
            return;
        _helloDueMs = _client.Context.NowMs + HelloIntervalMs;
        Send(
            Kind.Hello,
            new Hello
            {
                Ticket = "",
                Name = Name,
                Session = _welcome?.Session ?? 0,
            }.ToArray()
        );
    }

    private void Send(Kind kind, ReadOnlySpan<byte> payload) =>
        _client.Server.Send(Kind.Seat, _prediction.WithHeader(kind, payload));
}
