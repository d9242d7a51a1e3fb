using Egregore.Mesh;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Interest;

namespace Egregore.Peer;

/// <summary>
/// The client's side of interest management: which players the server has declared relevant, their snapshots, and
/// requests for the players that the mesh does not deliver.
/// </summary>
internal sealed class Interest(ClientCore client, IStateCompression crowd)
{
    private const int MissingPlayersAfterMs = 4_000;
    private const int MissingPlayersAgainMs = 5_000;
    private const int MissingPlayersFew = 3;
    private const int CheckEveryMs = 250;

    private readonly Dictionary<ushort, PeerId> _handles = [];
    private readonly MotionSnapshotReader _snapshotReader = new(crowd.LookBytes);
    private readonly byte[] _crowdState = new byte[client.Rules.StateSizeBytes];
    private readonly List<ushort> _missingPlayers = [];
    private long _missingPlayersAtMs;
    private long _checkedMs;
    private int _missingPlayersTold;

    /// <summary>The neighbour that has this handle on the current connection, or null.</summary>
    public Neighbour? FindByHandle(ushort handle) =>
        _handles.TryGetValue(handle, out var peer) ? client.Nearby.Find(peer) : null;

    /// <summary>Handles belong to one connection, so a new connection starts without any.</summary>
    public void OnWelcome(long nowMs)
    {
        LoseSight(nowMs);
        _handles.Clear();
        foreach (var neighbour in client.Nearby.All)
            (neighbour.Handle, neighbour.OverruledUntilMs) = (0, 0);
    }

    /// <summary>Applies the server's list of players who have come into range or left it.</summary>
    public void OnNeighbours(Wire.Neighbours near, long nowMs)
    {
        foreach (var handle in near.Left)
        {
            if (_handles.Remove(handle, out var peer) && client.Nearby.Find(peer) is { } neighbour)
            {
                (neighbour.Handle, neighbour.IsInSight, neighbour.OverruledUntilMs) = (0, false, 0);
                // Nobody else would say where it is now.
                if (!client.Mesh.IsLinked(peer))
                    client.Nearby.Forget(neighbour);
            }

            _snapshotReader.Forget(handle);
        }

        foreach (var one in near.Peers)
        {
            if (one.Peer == client.Self)
                continue;
            if (one.Handle != 0)
                _handles[one.Handle] = one.Peer;
            // A player that the server admits again has served its sanction.
            client.Nearby.Admit(one.Peer);
            if (client.Nearby.Meet(one.Peer, nowMs) is not { } neighbour)
                break;
            (neighbour.Name, neighbour.IsNpc) = (one.Name, one.IsNpc);
            neighbour.Handle = one.Handle;
            neighbour.IsInSight = one.Handle != 0;
            neighbour.SightedMs = nowMs;
            Introduced(neighbour, one, nowMs);
            if (one.IsNpc || one.IsThin)
                continue;
            client.Signalling.OnIntroduced(one.Peer);
            client.Permissions.Introduce(one.Peer);
            if (client.Permissions.HasMesh)
                client.Mesh.AddKnownPeer(one.Peer, one.Name, new MeshPosition(one.X, one.Y, one.Z), nowMs);
        }
    }

    /// <summary>
    /// Truth names who comes near, with its place where it knows one: what was known before was of another stay,
    /// perhaps of another life.
    /// </summary>
    private void Introduced(Neighbour neighbour, in Wire.Neighbour introduction, long nowMs)
    {
        // All players have the same state, so a game without motion needs neither a link nor a snapshot to show them.
        if (client.Rules is Still)
        {
            neighbour.Know(_crowdState, nowMs);
            neighbour.CrowdWaits = true;
            ShowCrowdState(neighbour, nowMs);
            return;
        }

        if (client.Rules is not IStateCompression || introduction is { X: 0, Y: 0, Z: 0 })
        {
            neighbour.KnowNothing();
            return;
        }

        Span<byte> look = stackalloc byte[crowd.LookBytes];
        look.Clear();
        crowd.Unpack(Position.FromRaw(introduction.X, introduction.Y, introduction.Z), look, _crowdState);
        neighbour.Know(_crowdState, nowMs);
    }

    /// <summary>
    /// Truth's view of those near: judged by truth already, and only used where the mesh brings nothing.
    /// </summary>
    public VerifyError ReceiveSnapshot(ReadOnlySpan<byte> payload, long nowMs)
    {
        if (MotionSnapshotView.TryRead(payload, out var frame) is var error && error != VerifyError.None)
            return error;
        _snapshotReader.Begin(frame.CellX, frame.CellZ);
        while (_snapshotReader.TryNext(frame.States, out var record))
        {
            if (
                !_handles.TryGetValue(record.Handle, out var peer)
                || client.Nearby.Meet(peer, nowMs) is not { } neighbour
            )
            {
                continue;
            }

            crowd.Unpack(Position.FromRaw(record.X, record.Y, record.Z), record.Look, _crowdState);
            neighbour.Know(_crowdState, nowMs);
            neighbour.CrowdTick = frame.Tick;
            neighbour.CrowdWaits = true;
            ShowCrowdState(neighbour, nowMs);
        }

        return _snapshotReader.IsWhole ? VerifyError.None : VerifyError.VectorOutOfBounds;
    }

    /// <summary>
    /// Shows what truth said last of a neighbour, where the neighbour itself is not heard. Truth does not say it again.
    /// </summary>
    private void ShowCrowdState(Neighbour neighbour, long nowMs)
    {
        var isOverruled = nowMs < neighbour.OverruledUntilMs;
        if (!neighbour.CrowdWaits || (!isOverruled && nowMs - neighbour.MeshAtMs < NeighbourTable.PeersYieldMs))
            return;
        neighbour.CrowdWaits = false;
        if (!isOverruled)
            neighbour.LastAcceptedTick = null;
        if (neighbour.Path != NeighbourPath.Truth || neighbour.CrowdTick < neighbour.Track.NewestTick)
        {
            // The ticks were the peer's, or their low bits have wrapped: the playback starts anew.
            neighbour.Track.Clear();
            neighbour.Path = NeighbourPath.Truth;
        }

        neighbour.Track.Add(neighbour.CrowdTick, neighbour.Known, nowMs);
        client.Cache.States.Set(neighbour.Peer, neighbour.Known);
    }

    /// <summary>The server's position of a player wins over the mesh for a time.</summary>
    public void OnServerFeed(in ServerFeedView feed, long nowMs)
    {
        if (FindByHandle(feed.Handle) is { } neighbour)
            neighbour.OverruledUntilMs = nowMs + feed.Ms;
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
            // A server that is gone feeds nobody, so the mesh counts again.
            if (client.Permissions.IsOutage)
                neighbour.OverruledUntilMs = 0;
            ShowCrowdState(neighbour, nowMs);
            if (!neighbour.IsInSight && nowMs - neighbour.HeardAtMs >= client.Options.NeighbourForgetMs)
                client.Nearby.Forget(neighbour);
        }
    }

    /// <summary>Truth no longer says who is in sight: from now on silence counts.</summary>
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

    /// <summary>Lets the next <see cref="AskForMissingPlayers"/> send without waiting for its interval.</summary>
    public void AskSoon() => _missingPlayersAtMs = 0;

    /// <summary>
    /// Asks the server for players in sight that the mesh delivers nothing about. The server sends them as long as the
    /// request is repeated.
    /// </summary>
    public void AskForMissingPlayers(long nowMs)
    {
        if (!client.Server.IsLive || client.Server.Authority == AuthorityMode.Server || client.Rules is Still)
            return;
        if (nowMs - _checkedMs < CheckEveryMs)
            return;
        _checkedMs = nowMs;
        _missingPlayers.Clear();
        var isUrgent = false;
        foreach (var neighbour in client.Nearby.All)
        {
            // A player who was heard itself has fallen silent. Relayed positions have longer gaps.
            var wasHeard = neighbour.MeshAtMs == neighbour.HeardItselfMs && neighbour.MeshAtMs > neighbour.SightedMs;
            var silentMs = nowMs - Math.Max(neighbour.MeshAtMs, neighbour.SightedMs);
            var isNear =
                !neighbour.Track.IsEmpty
                && client.Player.Position.DistanceTo(client.Rules.Position(neighbour.Known))
                    <= ProtocolLimits.NearUnits;
            var wasMissing = neighbour.IsMissing;
            neighbour.IsMissing =
                neighbour is { IsInSight: true, IsNpc: false }
                && silentMs > (wasHeard || isNear ? NeighbourTable.PeersYieldMs : MissingPlayersAfterMs)
                && _missingPlayers.Count < ProtocolLimits.MissingPlayersMax;
            if (neighbour.IsMissing)
            {
                _missingPlayers.Add(neighbour.Handle);
                var wasLinked =
                    neighbour.Path is NeighbourPath.Direct or NeighbourPath.Relay && !neighbour.Track.IsEmpty;
                isUrgent |= !wasMissing && (isNear || wasLinked);
            }
        }

        if (_missingPlayers.Count == 0 && _missingPlayersTold == 0)
            return;
        // A few more or less can wait; a whole crowd cannot, and the server need not go on for nobody.
        isUrgent |= _missingPlayers.Count == 0 || _missingPlayers.Count > MissingPlayersFew + (2 * _missingPlayersTold);
        if (!isUrgent && nowMs - _missingPlayersAtMs < MissingPlayersAgainMs)
            return;
        _missingPlayersTold = _missingPlayers.Count;
        _missingPlayersAtMs = nowMs;
        client.Server.Send(Kind.MissingPlayers, new MissingPlayers { Handles = [.. _missingPlayers] }.ToArray());
    }
}
