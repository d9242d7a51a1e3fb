using System.Runtime.InteropServices;
using Egregore.Mesh;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Interest;

namespace Egregore.Peer;

/// <summary>
/// The client's side of interest management: the players that the server has declared relevant, and their snapshots.
/// </summary>
internal sealed class Interest(ClientCore client, IStateCompression crowd)
{
    private readonly Dictionary<ushort, PeerId> _handles = [];

    // Each record ends with its AvatarMarks.
    private readonly SnapshotReader _snapshotReader = new(crowd.LookBytes + 1);

    /// <summary>Handles belong to one connection, so a new connection starts without any.</summary>
    public void OnWelcome(long nowMs)
    {
        LoseSight(nowMs);
        _handles.Clear();
        foreach (var neighbour in client.Nearby.All)
            (neighbour.Handle, neighbour.ServerTick) = (0, 0);
    }

    /// <summary>Applies the server's list of players who have come into range or left it.</summary>
    public void OnNeighbours(Wire.Neighbours near, long nowMs)
    {
        foreach (var handle in near.Left)
        {
            if (_handles.Remove(handle, out var peer) && client.Nearby.Find(peer) is { } neighbour)
                client.Nearby.Forget(neighbour);
            _snapshotReader.Remove(handle);
        }

        foreach (var one in near.Peers)
        {
            if (one.Peer == client.Self)
                continue;
            if (one.Handle != 0)
            {
                _handles[one.Handle] = one.Peer;
                _snapshotReader.Add(one.Handle);
            }

            // A player that the server admits again has served its sanction.
            client.Nearby.Admit(one.Peer);
            if (client.Nearby.Meet(one.Peer, nowMs) is not { } neighbour)
                break;
            (neighbour.Name, neighbour.IsBot) = (one.Name, one.IsBot);
            neighbour.Handle = one.Handle;
            neighbour.IsInSight = one.Handle != 0;
            // All players have the same state, so a game without motion needs no snapshot to show them.
            if (client.Rules is Still)
                SetServerState(neighbour, client.Clock.TickAt(nowMs + client.TruthOffsetMs), AvatarMarks.None);
            if (one.IsBot || one.IsThin)
                continue;
            client.Signalling.OnIntroduced(one.Peer);
            client.Permissions.Introduce(one.Peer);
            if (client.Permissions.HasMesh)
                client.Mesh.AddKnownPeer(one.Peer, one.Name, new MeshPosition(one.X, one.Y, one.Z), nowMs);
        }
    }

    /// <summary>Returns false if the snapshot is malformed.</summary>
    public bool ReceiveSnapshot(uint shortTick, ReadOnlySpan<byte> payload, long nowMs)
    {
        if (!MemoryMarshal.TryRead(payload, out SnapshotHeader header))
            return false;
        if (!client.Datagrams.TryAccept(header.Number))
            return true;
        var tick = MotionClock.Expand(shortTick, client.Clock.TickAt(nowMs + client.TruthOffsetMs));
        client.Inputs.OnReport(tick, header);
        var records = payload[SnapshotHeader.SizeBytes..];
        for (ushort handle = 0; _snapshotReader.TryRead(ref records, ref handle, out var position, out var look); )
        {
            if (!_handles.TryGetValue(handle, out var peer) || client.Nearby.Meet(peer, nowMs) is not { } neighbour)
                continue;
            crowd.Unpack(position, look[..^1], neighbour.ServerState);
            SetServerState(neighbour, tick, (AvatarMarks)look[^1]);
        }

        return records.IsEmpty;
    }

    /// <summary>Whether a snapshot's state has an input, as far as its compression shows.</summary>
    /// <remarks>It compares only the fields, since a state may keep something else in the input's padding.</remarks>
    public bool HasInput(ReadOnlySpan<byte> state, ReadOnlySpan<byte> input)
    {
        for (var i = 0; i < client.Rules.InputFields.Count; i++)
        {
            if (!HasField(state, input, client.Rules.InputFields[i]))
                return false;
        }

        return true;
    }

    /// <summary>The same for one field of the input.</summary>
    public bool HasField(ReadOnlySpan<byte> state, ReadOnlySpan<byte> input, MotionField field)
    {
        Span<byte> changed = stackalloc byte[state.Length];
        Span<byte> looks = stackalloc byte[2 * crowd.LookBytes];
        state.CopyTo(changed);
        input.Slice(field.Offset, field.SizeBytes).CopyTo(changed[^(input.Length - field.Offset)..]);
        crowd.Pack(state, looks[..crowd.LookBytes]);
        crowd.Pack(changed, looks[crowd.LookBytes..]);
        return looks[..crowd.LookBytes].SequenceEqual(looks[crowd.LookBytes..]);
    }

    /// <summary>
    /// Forgets neighbours that have long been silent, unless the server has them in sight: it sends nothing about
    /// players who stand still, and reports when they leave.
    /// </summary>
    public void ForgetNeighbours(long nowMs)
    {
        for (var i = client.Nearby.All.Count - 1; i >= 0; i--)
        {
            var neighbour = client.Nearby.All[i];
            if (!neighbour.IsInSight && nowMs - neighbour.HeardAtMs >= client.Options.NeighbourForgetMs)
                client.Nearby.Forget(neighbour);
        }
    }

    /// <summary>The server no longer says who is in sight: from now on silence counts.</summary>
    public void LoseSight(long nowMs)
    {
        _snapshotReader.Clear();
        foreach (var neighbour in client.Nearby.All)
        {
            if (!neighbour.IsInSight)
                continue;
            neighbour.IsInSight = false;
            neighbour.HeardAtMs = nowMs;
        }
    }

    private void SetServerState(Neighbour neighbour, long tick, AvatarMarks marks)
    {
        var (isFirst, changed) = (neighbour.ServerTick == 0, marks ^ neighbour.Marks);
        var exchange = client.Exchanges.Find(neighbour.Peer);
        exchange?.OnServerState(neighbour, tick, isPredictable: !isFirst && (changed & AvatarMarks.Edits) == 0);
        if (marks.HasFlag(AvatarMarks.Suspected))
            exchange?.OnSuspected();
        (neighbour.ServerTick, neighbour.Marks) = (tick, marks);
        neighbour.Track.SetBase(tick, neighbour.ServerState, !isFirst && (changed & AvatarMarks.Teleports) != 0);
        client.Cache.States.Set(neighbour.Peer, neighbour.Track.Newest);
    }
}
