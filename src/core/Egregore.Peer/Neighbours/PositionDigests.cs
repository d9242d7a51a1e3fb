using System.Buffers.Binary;
using Egregore.Immunity;
using Egregore.Mesh;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Interest;

namespace Egregore.Peer;

/// <summary>
/// Positions of players without a link to this client. Peers relay them to each other, so the server need not.
/// </summary>
internal sealed class PositionDigests(ClientCore client, IStateCompression crowd)
{
    private const int TickBytes = sizeof(uint);
    private const int FreshMs = 1_000;
    private const int DisputeMs = 30_000;
    private const int RelayedUnitsMax = 2_000;

    /// <summary>Digests round places by less than this, in 1/256 block.</summary>
    private const int Rounding = 64;

    private readonly MotionSnapshotReader _digestReader = new(crowd.LookBytes + TickBytes);
    private readonly byte[] _digestLook = new byte[crowd.LookBytes + TickBytes];
    private readonly byte[] _crowdState = new byte[client.Rules.StateSizeBytes];
    private readonly List<Neighbour> _passing = [];
    private uint _crowdId;
    private long _digestAtMs;
    private long _comparedMs;

    public void OnWelcome(Welcome welcome) => _crowdId = welcome.Crowd;

    /// <summary>Sends all direct links the positions of the players updated since the last digest.</summary>
    public void PassOn(long nowMs)
    {
        if (nowMs - _digestAtMs < client.Options.DigestMs)
            return;
        _digestAtMs = nowMs;
        _passing.Clear();
        foreach (var neighbour in client.Nearby.All)
        {
            if (
                neighbour is { Handle: not 0, Path: not NeighbourPath.Truth, Track.IsEmpty: false }
                && neighbour.Track.NewestTick != neighbour.PassedTick
                && nowMs - neighbour.Track.NewestAtMs < FreshMs
            )
            {
                _passing.Add(neighbour);
            }
        }

        if (_passing.Count == 0)
            return;
        // If not all fit, prefer the players that have waited longest.
        if (_passing.Count > client.Options.DigestPlayersMax)
        {
            _passing.Sort(static (a, b) => a.PassedMs.CompareTo(b.PassedMs));
            _passing.RemoveRange(client.Options.DigestPlayersMax, _passing.Count - client.Options.DigestPlayersMax);
        }

        _passing.Sort(static (a, b) => a.Handle.CompareTo(b.Handle));
        SendDigest(nowMs);
    }

    private void SendDigest(long nowMs)
    {
        Span<byte> records = stackalloc byte[client.Options.DigestBytesMax];
        Span<byte> frame = stackalloc byte[client.Options.DigestBytesMax + MotionSnapshotCodec.OverheadBytes];
        var writer = new MotionSnapshotWriter(records);
        foreach (var neighbour in _passing)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(_digestLook, neighbour.Track.NewestTick);
            crowd.Pack(neighbour.Track.Newest, _digestLook.AsSpan(TickBytes));
            if (!writer.TryAdd(neighbour.Handle, Lying(client.Rules.Position(neighbour.Track.Newest)), _digestLook))
                break;
            (neighbour.PassedTick, neighbour.PassedMs) = (neighbour.Track.NewestTick, nowMs);
        }

        var here = Lying(Position.FromRaw(client.Mesh.Position.X, client.Mesh.Position.Y, client.Mesh.Position.Z));
        var length = MotionSnapshotCodec.Write(
            frame,
            _crowdId,
            MotionRecord.CellOf(here.RawX),
            MotionRecord.CellOf(here.RawZ),
            records[..writer.Length]
        );
        client.Mesh.SendToAll(Kind.Digest, 0, frame[..length], Reliability.Unreliable);
    }

    /// <summary>Motion snapshots have the plane in x and z; a flat game has it in x and y.</summary>
    private Position Lying(Position position) =>
        client.Rules.IsFlat ? Position.FromRaw(position.RawX, position.RawZ, position.RawY) : position;

    /// <summary>
    /// Applies a neighbour's digest of other players' positions. It may be wrong or forged, so it is not used for a
    /// player whose own updates arrive, and no player is judged by it.
    /// </summary>
    public void ReceiveDigest(PeerId from, ReadOnlySpan<byte> payload, long nowMs)
    {
        if (MotionSnapshotView.TryRead(payload, out var frame) != VerifyError.None)
        {
            client.Stats.MotionRefused++;
            return;
        }

        // Links reach over borders and outlive a failover, and the same handle is somebody else there.
        if (frame.Tick != _crowdId)
            return;
        _digestReader.Begin(frame.CellX, frame.CellZ);
        while (_digestReader.TryNext(frame.States, out var record))
        {
            if (client.Interest.FindByHandle(record.Handle) is not { } neighbour)
                continue;
            var place = Lying(Position.FromRaw(record.X, record.Y, record.Z));
            var tick = BinaryPrimitives.ReadUInt32LittleEndian(record.Look);
            if (nowMs - neighbour.HeardItselfMs < NeighbourTable.PeersYieldMs)
            {
                Compare(neighbour, tick, place, nowMs);
                continue;
            }

            // Receipts name positions modulo 4,096 units.
            if (
                !place.IsWithinRaw(
                    RelayedUnitsMax * 256,
                    Position.FromRaw(client.Mesh.Position.X, client.Mesh.Position.Y, client.Mesh.Position.Z)
                )
            )
            {
                continue;
            }
            if (nowMs < neighbour.OverruledUntilMs)
            {
                // Receipts extend the server's feed for as long as the mesh is wrong or slow.
                if (neighbour.Claim.DirectCount == 0 && (!neighbour.Claim.IsNew || tick > neighbour.Claim.Tick))
                    neighbour.Claim.Set(tick, place);
                continue;
            }

            crowd.Unpack(place, record.Look[TickBytes..], _crowdState);
            if (!IsDisputed(neighbour, tick, nowMs) && TryTakeRelayedPosition(neighbour, tick, nowMs))
                client.Mesh.HeardOf(neighbour.Peer, from, new MeshPosition(place.RawX, place.RawY, place.RawZ));
        }
    }

    /// <summary>
    /// If a digest has another place than the player sent here, the relay lies, or the player tells two stories. The
    /// player is asked to sign this one.
    /// </summary>
    private void Compare(Neighbour neighbour, uint tick, Position place, long nowMs)
    {
        if (
            nowMs - _comparedMs < SignedAccounts.AskAgainMs
            // The player could not answer for so old a state, and would seem to withhold it.
            || tick + (SignedPast.StatesMax / 8) < neighbour.Track.NewestTick
            || !neighbour.Chain.TryGet(tick, out var sent)
            || client.Rules.Position(sent).IsWithinRaw(Rounding, place)
        )
        {
            return;
        }

        _comparedMs = nowMs;
        neighbour.IsContradicted = true;
        client.Accounts.AskForAccount(neighbour, tick, nowMs);
    }

    /// <summary>
    /// Whether relays tell of places that nobody can have walked between. Nobody knows which relay lies, so none is
    /// believed for a while, and truth shows the player.
    /// </summary>
    private bool IsDisputed(Neighbour neighbour, uint tick, long nowMs)
    {
        if (!client.Server.IsLive)
            return false;
        if (nowMs < neighbour.DisputedUntilMs)
            return true;
        var track = neighbour.Track;
        if (neighbour.Path != NeighbourPath.RelayedPosition || track.IsEmpty || nowMs - track.NewestAtMs > FreshMs)
            return false;
        // A liar chooses the tick as well, so a gap counts for two seconds at most.
        var isNewer = tick > track.NewestTick;
        var ticks =
            (int)Math.Min(isNewer ? tick - track.NewestTick : track.NewestTick - tick, client.Judge.RestartTicks)
            + client.Rules.TickRateHz;
        var verdict = isNewer
            ? client.Rules.CheckAnywhere(track.Newest, _crowdState, ticks)
            : client.Rules.CheckAnywhere(_crowdState, track.Newest, ticks);
        if (verdict.Kind != VerdictKind.Reject)
            return false;
        neighbour.Doubted++;
        neighbour.DisputedUntilMs = nowMs + DisputeMs;
        neighbour.MeshAtMs = 0;
        client.Interest.AskSoon();
        return true;
    }

    private bool TryTakeRelayedPosition(Neighbour neighbour, uint tick, long nowMs)
    {
        // An old position of a near player must not keep the client from asking the server.
        var ageMs = (int)((uint)client.Player.Tick - tick) * 1_000L / client.Rules.TickRateHz;
        var distance = client.Player.Position.DistanceTo(client.Rules.Position(_crowdState));
        if (client.Server.IsLive && ageMs > FreshMs && distance <= ProtocolLimits.NearUnits)
            return false;
        var track = neighbour.Track;
        var startsAnew =
            neighbour.Path == NeighbourPath.Truth
            || tick < track.NewestTick - Math.Min(track.NewestTick, client.Judge.RestartTicks);
        if (!startsAnew && !track.IsEmpty)
        {
            // Nobody is ahead of its own time by more than a second.
            var ticksMax = ((nowMs - track.NewestAtMs + FreshMs) * client.Rules.TickRateHz / 1_000) + 1;
            if (tick <= track.NewestTick || tick - track.NewestTick > ticksMax)
                return false;
        }

        if (client.Judge.IsFarOff(neighbour, _crowdState, nowMs))
        {
            neighbour.Doubted++;
            return false;
        }

        neighbour.Know(_crowdState, nowMs);
        neighbour.HeardAtMs = neighbour.MeshAtMs = nowMs;
        neighbour.CrowdWaits = false;
        neighbour.Path = NeighbourPath.RelayedPosition;
        neighbour.LastAcceptedTick = null;
        neighbour.Claim = default;
        neighbour.Claim.Set(tick, client.Rules.Position(_crowdState));
        // A refused position must leave the track alone: the server does not repeat the state of a resting player.
        if (startsAnew)
            track.Clear();
        track.Add(tick, _crowdState, nowMs);
        client.Cache.States.Set(neighbour.Peer, _crowdState);
        return true;
    }
}
