using System.Runtime.InteropServices;
using Egregore.Protocol;
using Egregore.World;
using Egregore.World.Client;
using Egregore.World.Replication;

namespace Egregore.Client.Core;

/// <summary>
/// The client's side of interest management: the players that the server has declared relevant, and their snapshots.
/// </summary>
internal sealed class Interest(
    ClientContext context,
    ServerSession server,
    NeighbourTable neighbours,
    PeerNetwork? network,
    DatagramLink datagrams,
    InputSender inputs,
    InputExchanges? exchanges,
    IStateCompression compression
)
{
    private readonly Dictionary<ushort, PeerId> _handles = [];

    // Each record ends with its AvatarMarks.
    private readonly SnapshotReader _snapshotReader = new(compression.PackedBytes + 1);
    private readonly List<LinkedSeat> _linked = [];
    private long _impliedTick;

    /// <summary>
    /// Advances the neighbours to the newest tick whose snapshot would have arrived by now. Predictions read them
    /// there.
    /// </summary>
    public void Update()
    {
        if (!server.IsLive || context.IsRollback)
            return;
        PredictLinked();
        var tick = context.Clock.TickAt(
            server.TimeMs - (long)Math.Max(0, server.RttMs / 2) - (500 / server.SendRateHz)
        );
        if (tick == _impliedTick || context.Budget.Level != PredictionLevel.Full)
            return;
        _impliedTick = tick;
        foreach (var neighbour in neighbours.All)
        {
            if (!neighbour.IsInSight || neighbour.Track.IsEmpty)
                continue;
            neighbour.Track.ImpliedTick = tick;
            context.Cache.States.Set(neighbour.Peer, neighbour.Track.Newest);
        }
    }

    /// <summary>Handles belong to one connection, so a new connection starts without any.</summary>
    public void OnWelcome()
    {
        ClearRelevance();
        _handles.Clear();
        foreach (var neighbour in neighbours.All)
            (neighbour.Handle, neighbour.ServerTick) = (0, 0);
    }

    /// <summary>Applies the server's list of players who have come into range or left it.</summary>
    public void OnNeighbours(Protocol.Neighbours near)
    {
        foreach (var handle in near.Left)
        {
            if (_handles.Remove(handle, out var peer) && neighbours.Find(peer) is { } neighbour)
                neighbours.Forget(neighbour);
            _snapshotReader.Remove(handle);
        }

        foreach (var one in near.Peers)
        {
            if (one.Handle != 0)
            {
                _handles[one.Handle] = one.Peer;
                _snapshotReader.Add(one.Handle);
            }

            if (context.IsLocal(one.Peer))
                continue;
            // A player that the server admits again has served its sanction.
            neighbours.Admit(one.Peer);
            if (neighbours.FindOrAdd(one.Peer) is not { } neighbour)
                break;
            (neighbour.Name, neighbour.IsBot) = (one.Name, one.IsBot);
            (neighbour.Handle, neighbour.IgnoresInputs) = (one.Handle, one.IgnoresInputs);
            neighbour.IsInSight = one.Handle != 0;
            // All players have the same state, so a game without motion needs no snapshot to show them.
            if (context.Motion is Still)
                SetServerState(neighbour, context.Clock.TickAt(server.TimeMs), AvatarMarks.None);
            if (!one.IsBot && !one.IsThin)
                network?.OnIntroduced(one);
        }
    }

    /// <summary>Returns false if the snapshot is malformed.</summary>
    public bool ReceiveSnapshot(uint shortTick, ReadOnlySpan<byte> payload)
    {
        if (!MemoryMarshal.TryRead(payload, out SnapshotHeader header))
            return false;
        if (!datagrams.TryAccept(header.Number))
            return true;
        var tick = MotionClock.Expand(shortTick, context.Clock.TickAt(server.TimeMs));
        inputs.OnReport(tick, header);
        var records = payload[SnapshotHeader.SizeBytes..];
        for (ushort handle = 0; _snapshotReader.TryRead(ref records, ref handle, out var position, out var packed); )
        {
            if (!_handles.TryGetValue(handle, out var peer) || neighbours.FindOrAdd(peer) is not { } neighbour)
                continue;
            compression.Unpack(position, packed[..^1], neighbour.ServerState);
            SetServerState(neighbour, tick, (AvatarMarks)packed[^1]);
        }

        return records.IsEmpty;
    }

    /// <summary>Call it when the server stops reporting relevant players. Silent neighbours now time out.</summary>
    public void ClearRelevance()
    {
        _snapshotReader.Clear();
        foreach (var neighbour in neighbours.All)
        {
            if (!neighbour.IsInSight)
                continue;
            neighbour.IsInSight = false;
            neighbour.HeardAtMs = context.NowMs;
        }
    }

    /// <summary>With lag compensation, the rows of others are drawn in the past, where shots are tested.</summary>
    private void PredictLinked()
    {
        if (context.Cache.Predictor is not { HasSteps: true } predictor || context.Motion.RewindMs > 0)
            return;
        _linked.Clear();
        foreach (var neighbour in neighbours.All)
        {
            if (neighbour is { Exchange: not ExchangeState.None, Track.IsEmpty: false })
                _linked.Add(neighbour.Track);
        }

        if (_linked.SequenceEqual(predictor.Linked))
        {
            predictor.RepeatStale();
            return;
        }

        predictor.Linked.Clear();
        predictor.Linked.AddRange(_linked);
        predictor.Repeat();
    }

    private void SetServerState(Neighbour neighbour, long tick, AvatarMarks marks)
    {
        var (isFirst, changed) = (neighbour.ServerTick == 0, marks ^ neighbour.Marks);
        var exchange = exchanges?.Find(neighbour.Peer);
        exchange?.OnServerState(neighbour, tick, isPredictable: !isFirst && (changed & AvatarMarks.Edits) == 0);
        if (marks.HasFlag(AvatarMarks.Suspected))
            exchange?.OnSuspected();
        neighbour.ServerTick = tick;
        neighbour.Marks = marks;
        neighbour.Track.SetBase(tick, neighbour.ServerState, !isFirst && (changed & AvatarMarks.Teleports) != 0);
        context.Cache.States.Set(neighbour.Peer, neighbour.Track.Newest);
    }
}
