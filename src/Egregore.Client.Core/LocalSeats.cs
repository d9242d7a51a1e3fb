using System.ComponentModel;
using Egregore.Protocol;

namespace Egregore.Client.Core;

/// <summary>The further players on a client's device.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class LocalSeats
{
    private readonly ClientCore _client;
    private readonly RollbackClient? _rollback;
    private readonly LocalSeat?[] _byNumber = new LocalSeat?[ProtocolLimits.SeatsMax];
    private readonly List<LocalSeat> _joined = [];
    private byte _attempts;

    internal LocalSeats(ClientCore client, RollbackClient? rollback)
    {
        _client = client;
        _rollback = rollback;
    }

    /// <summary>Raised when the server refuses or removes a seat.</summary>
    public event Action<LocalSeat, Refusal>? Refused;

    /// <summary>The seats that are in the world, with their rows.</summary>
    public IReadOnlyList<LocalSeat> Joined => _joined;

    /// <summary>The seat with a number, joined or joining; null if there is none.</summary>
    public LocalSeat? Find(int number) => (uint)number < _byNumber.Length ? _byNumber[number] : null;

    /// <summary>Asks the server for a seat, now or once there is a session.</summary>
    /// <param name="name">The name that others see.</param>
    /// <param name="number">1 to 7; by default, the lowest free one. A dropped seat's number resumes it.</param>
    /// <exception cref="InvalidOperationException">The client is a spectator, or the number is not free.</exception>
    public LocalSeat Add(string name, int? number = null)
    {
        var index = number ?? Array.IndexOf(_byNumber, null, 1);
        if (_client.IsSpectator)
            throw new InvalidOperationException("A spectator cannot add a seat. Join as a player.");
        if (index is < 1 or >= ProtocolLimits.SeatsMax || _byNumber[index] is not null)
            throw new InvalidOperationException($"A seat needs a free number from 1 to {ProtocolLimits.SeatsMax - 1}.");
        return _byNumber[index] = new LocalSeat(_client, _rollback, PlayerName.Clean(name), (byte)index, ++_attempts);
    }

    internal bool Remove(LocalSeat seat)
    {
        if (_byNumber[seat.Number] != seat)
            return false;
        _byNumber[seat.Number] = null;
        _joined.Remove(seat);
        _client.Cache.States.Remove(seat.Id);
        _client.Cache.Predictor.Seats.Remove(seat.Motion.Seat);
        _client.Cache.Predictor.Repeat();
        return true;
    }

    internal void OnWelcome()
    {
        foreach (var seat in _byNumber)
            seat?.Rejoin();
    }

    internal void Advance(double nowMs)
    {
        foreach (var seat in _byNumber)
        {
            seat?.Advance(nowMs);
            if (seat is { IsJoined: false, HasRows: true })
                _joined.Add(seat);
        }
    }

    /// <summary>Handles a <see cref="Kind.Seat"/> from the server. Returns false if it is malformed.</summary>
    internal bool Receive(uint sequence, ReadOnlySpan<byte> payload, bool isDatagram)
    {
        if (payload is not [var number, var attempt, var kind, .. var inner])
            return false;
        if (Find(number) is not { } seat || seat.Attempt != attempt)
            return true;
        if ((Kind)kind != Kind.Refusal || Refusal.TryRead(inner, out var refusal) != VerifyError.None)
            return seat.Receive((Kind)kind, sequence, inner, isDatagram);
        seat.Refusal = refusal!.Text;
        Remove(seat);
        Refused?.Invoke(seat, refusal);
        return true;
    }
}
