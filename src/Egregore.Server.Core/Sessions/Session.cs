using Egregore.Protocol;
using Egregore.Server.Core.Identity;
using Egregore.Server.Core.Inputs;
using Egregore.Server.Core.Routing;

namespace Egregore.Server.Core.Sessions;

/// <summary>
/// A client that may reconnect. It outlives its connection by <see cref="WorldSettings.GraceMs"/>, with its
/// subscriptions and its <see cref="Seat"/>.
/// </summary>
/// <remarks>
/// It has only what several parts read, and one part writes each property. What a single part needs is in that part's
/// <see cref="PartState"/>. Only the world's loop may use it, unless a member says otherwise.
/// </remarks>
internal sealed class Session
{
    private volatile Connection? _connection;
    private uint _sequence;

    public Session(ulong id, PeerId peer, string name, SeatKind kind, string address, long openedMs)
    {
        Id = id;
        Peer = peer;
        Name = name;
        Address = address;
        OpenedMs = openedMs;
        Device = this;
        Seat = new ClientSeat(this, kind);
    }

    /// <summary>Random and never 0. Only its client and the server know it.</summary>
    public ulong Id { get; set; }

    public PeerId Peer { get; }

    public string Name { get; set; }

    /// <summary>The address that opened it; for limits only, never shown.</summary>
    public string Address { get; }

    /// <summary>The address that pays for its work: that of its connection, if it has one.</summary>
    public string CurrentAddress => _connection?.Address ?? Address;

    public long OpenedMs { get; }

    public ClientSeat Seat { get; }

    /// <inheritdoc cref="SeatKind.Player"/>
    public bool IsPlayer => Seat.Kind == SeatKind.Player;

    /// <inheritdoc cref="SeatKind.LocalPlayer"/>
    public bool IsLocalPlayer => Seat.Kind == SeatKind.LocalPlayer;

    /// <inheritdoc cref="SeatKind.Spectator"/>
    public bool IsSpectator => Seat.Kind == SeatKind.Spectator;

    /// <summary>The session of its device's own player. That is this one, except for a local player.</summary>
    public Session Device { get; set; }

    /// <summary>Whether it is in its world's <see cref="SessionTable"/>.</summary>
    public bool IsOpen { get; set; }

    /// <summary>Null while the session waits to be resumed. Any thread may read it.</summary>
    public Connection? Connection => _connection;

    /// <summary>When the connection was lost; 0 while it is connected.</summary>
    public long DetachedMs { get; private set; }

    /// <summary>The local players of its newest connection, by number.</summary>
    public SeatConnection?[] LocalPlayers { get; private set; } = [];

    /// <summary>The rate limits of its key, from its first connection on.</summary>
    public Allowance? Allowance { get; private set; }

    /// <summary>Its device and its account. A local player has none. Any thread may read it.</summary>
    public Login? Login { get; set; }

    /// <summary>What its device has measured. Any thread.</summary>
    public ClientReport Report { get; } = new();

    /// <inheritdoc cref="ClientReport.RttMs"/>
    public int RttMs => Device.Report.RttMs;

    /// <summary>Whether its player has agreed that strangers learn its address. Any thread may read it.</summary>
    public bool LinksWithStrangers { get; set; }

    /// <summary>Whether the player is being handed to another zone, which will run its calls.</summary>
    public bool IsMoving { get; set; }

    /// <summary>The inputs of its newest connection. A spectator sends none.</summary>
    public PlayerInputs? Inputs { get; set; }

    /// <summary>Whether its client has no game rules, so that it neither predicts nor is in the mesh.</summary>
    public bool IsThin { get; set; }

    /// <summary>How much its device predicts, unless that is thin.</summary>
    public PredictionLevel Prediction
    {
        get => IsLocalPlayer ? Device.Prediction : field;
        set;
    }

    /// <summary>The offset of its periodic work, which spreads that of a crowd over the ticks.</summary>
    public int PhaseMs { get; set; }

    /// <inheritdoc cref="Seat.PartState"/>
    public T PartState<T>()
        where T : class, new() => Seat.PartState<T>();

    /// <summary>From now on, other threads send to this connection, and its messages count as the session's.</summary>
    public void Attach(Connection connection)
    {
        DetachedMs = 0;
        LocalPlayers = connection.Seats;
        Allowance = connection.Allowance;
        connection.Session = this;
        _connection = connection;
    }

    public void Detach(long nowMs)
    {
        _connection = null;
        DetachedMs = Math.Max(1, nowMs);
        Report.SetLinks([]);
    }

    /// <summary>
    /// Queues a message. False if there is no connection, or if the client reads too slowly and is disconnected.
    /// </summary>
    public bool Send(Kind kind, ReadOnlySpan<byte> payload, uint? sequence = null) =>
        _connection?.Send(kind, sequence ?? Interlocked.Increment(ref _sequence), payload) == true;

    /// <summary>The session of one of its device's seats; null unless that has joined and not left.</summary>
    public Session? FindSeat(int number)
    {
        if (number == 0)
            return this;
        var local = LocalPlayers.ElementAtOrDefault(number)?.Session;
        return local is { IsOpen: true } && local.DetachedMs == DetachedMs ? local : null;
    }

    /// <summary>When periodic work is due again: an interval after it was done, or earlier to keep its phase.</summary>
    public long NextTurnMs(long doneMs, int intervalMs) =>
        doneMs + intervalMs - (PhaseMs == 0 || intervalMs == 0 ? 0 : (doneMs + PhaseMs) % intervalMs);

    public void Flush() => _connection?.Flush();
}
