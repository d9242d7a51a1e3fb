using System.Buffers.Binary;
using Egregore.Immunity;
using Egregore.Mesh;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Crowds;

namespace Egregore.Peer;

// Those beyond one's own links. Neighbours pass on where the players are whom they hear, so that truth need not; whom
// nobody passes on, truth is asked for.
public sealed partial class Participant
{
    private const int TickBytes = sizeof(uint);
    private const int FreshMs = 1_000;
    private const int UnseenAfterMs = 4_000;
    private const int UnseenAgainMs = 5_000;
    private const int UnseenFew = 3;
    private const int DisputeMs = 30_000;

    /// <summary>Digests round places by less than this, in 1/256 block.</summary>
    private const int Rounding = 64;

    private readonly CrowdReader _digestReader;
    private readonly byte[] _digestLook;
    private readonly List<Neighbour> _passing = [];
    private readonly List<ushort> _unseen = [];
    private uint _crowdId;
    private long _digestAtMs;
    private long _comparedMs;
    private long _unseenAtMs;
    private int _unseenTold;

    /// <summary>Tells all direct links where those are whom this participant has heard since.</summary>
    private void PassOn(long nowMs)
    {
        if (nowMs - _digestAtMs < _options.DigestMs)
            return;
        _digestAtMs = nowMs;
        _passing.Clear();
        foreach (var neighbour in _order)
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
        // Those who wait longest, if not all fit.
        if (_passing.Count > _options.DigestPlayersMax)
        {
            _passing.Sort(static (a, b) => a.PassedMs.CompareTo(b.PassedMs));
            _passing.RemoveRange(_options.DigestPlayersMax, _passing.Count - _options.DigestPlayersMax);
        }

        _passing.Sort(static (a, b) => a.Handle.CompareTo(b.Handle));
        SendDigest(nowMs);
    }

    private void SendDigest(long nowMs)
    {
        Span<byte> records = stackalloc byte[_options.DigestBytesMax];
        Span<byte> frame = stackalloc byte[_options.DigestBytesMax + CrowdFrameCodec.OverheadBytes];
        var writer = new CrowdWriter(records);
        foreach (var neighbour in _passing)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(_digestLook, neighbour.Track.NewestTick);
            _crowd.Pack(neighbour.Track.Newest, _digestLook.AsSpan(TickBytes));
            if (!writer.TryAdd(neighbour.Handle, Lying(_rules.Position(neighbour.Track.Newest)), _digestLook))
                break;
            (neighbour.PassedTick, neighbour.PassedMs) = (neighbour.Track.NewestTick, nowMs);
        }

        var here = Lying(new ReflexPosition(_mesh.Position.X, _mesh.Position.Y, _mesh.Position.Z));
        var length = CrowdFrameCodec.Write(
            frame,
            _crowdId,
            CrowdRecord.CellOf(here.X),
            CrowdRecord.CellOf(here.Z),
            records[..writer.Length]
        );
        _mesh.SendToAll(Kind.Digest, 0, frame[..length], Reliability.Unreliable);
    }

    /// <summary>Crowd frames have the plane in x and z; a flat game has it in x and y.</summary>
    private ReflexPosition Lying(ReflexPosition position) =>
        _rules.IsFlat ? new ReflexPosition(position.X, position.Z, position.Y) : position;

    /// <summary>
    /// Where others are, as a neighbour says. It may be mistaken or lie: whoever is heard itself is not taken from
    /// others, and nobody is judged by it.
    /// </summary>
    private void ReceiveDigest(PeerId from, ReadOnlySpan<byte> payload, long nowMs)
    {
        if (CrowdFrameView.TryRead(payload, out var frame) != VerifyError.None)
        {
            Stats.ReflexRefused++;
            return;
        }

        // Links reach over borders and outlive a failover, and the same handle is somebody else there.
        if (frame.Tick != _crowdId)
            return;
        _digestReader.Begin(frame.CellX, frame.CellZ);
        while (_digestReader.TryNext(frame.States, out var record))
        {
            if (!_handles.TryGetValue(record.Handle, out var peer) || FindNeighbour(peer) is not { } neighbour)
                continue;
            var place = Lying(new ReflexPosition(record.X, record.Y, record.Z));
            var tick = BinaryPrimitives.ReadUInt32LittleEndian(record.Look);
            if (nowMs - neighbour.HeardItselfMs < PeersYieldMs)
            {
                Compare(neighbour, tick, place, nowMs);
                continue;
            }

            _crowd.Unpack(place, record.Look[TickBytes..], _crowdState);
            if (!IsDisputed(neighbour, tick, nowMs) && TryTakeHearsay(neighbour, tick, nowMs))
                _mesh.HeardOf(peer, from, new MeshPosition(place.X, place.Y, place.Z));
        }
    }

    /// <summary>
    /// If a digest has another place than the player sent here, the relay lies, or the player tells two stories. The
    /// player is asked to sign this one.
    /// </summary>
    private void Compare(Neighbour neighbour, uint tick, ReflexPosition place, long nowMs)
    {
        if (
            nowMs - _comparedMs < AskAgainMs
            // The player could not answer for so old a state, and would seem to withhold it.
            || tick + (SignedPast.StatesMax / 8) < neighbour.Track.NewestTick
            || !neighbour.Chain.TryGet(tick, out var sent)
            || _rules.Position(sent).IsWithin(Rounding, place)
        )
        {
            return;
        }

        _comparedMs = nowMs;
        neighbour.IsContradicted = true;
        AskForAccount(neighbour, tick, nowMs);
    }

    /// <summary>
    /// Whether relays tell of places that nobody can have walked between. Nobody knows which relay lies, so none is
    /// believed for a while, and truth shows the player.
    /// </summary>
    private bool IsDisputed(Neighbour neighbour, uint tick, long nowMs)
    {
        if (!TruthLive)
            return false;
        if (nowMs < neighbour.DisputedUntilMs)
            return true;
        var track = neighbour.Track;
        if (neighbour.Path != NeighbourPath.Hearsay || track.IsEmpty || nowMs - track.NewestAtMs > FreshMs)
            return false;
        // A liar chooses the tick as well, so a gap counts for two seconds at most.
        var isNewer = tick > track.NewestTick;
        var ticks =
            (int)Math.Min(isNewer ? tick - track.NewestTick : track.NewestTick - tick, RestartTicks)
            + _rules.TickRateHz;
        var verdict = isNewer
            ? _rules.CheckAnywhere(track.Newest, _crowdState, ticks)
            : _rules.CheckAnywhere(_crowdState, track.Newest, ticks);
        if (verdict.Kind != VerdictKind.Reject)
            return false;
        neighbour.Doubted++;
        neighbour.DisputedUntilMs = nowMs + DisputeMs;
        neighbour.MeshAtMs = _unseenAtMs = 0;
        return true;
    }

    private bool TryTakeHearsay(Neighbour neighbour, uint tick, long nowMs)
    {
        var track = neighbour.Track;
        if (neighbour.Path == NeighbourPath.Truth || tick < track.NewestTick - Math.Min(track.NewestTick, RestartTicks))
            track.Clear();
        if (!track.IsEmpty)
        {
            // Nobody is ahead of its own time by more than a second.
            var ticksMax = ((nowMs - track.NewestAtMs + FreshMs) * _rules.TickRateHz / 1_000) + 1;
            if (tick <= track.NewestTick || tick - track.NewestTick > ticksMax)
                return false;
        }

        if (IsFarOff(neighbour, _crowdState, nowMs))
        {
            neighbour.Doubted++;
            return false;
        }

        neighbour.Know(_crowdState, nowMs);
        neighbour.HeardAtMs = neighbour.MeshAtMs = nowMs;
        neighbour.CrowdWaits = false;
        neighbour.Path = NeighbourPath.Hearsay;
        track.Add(tick, _crowdState, nowMs);
        Cache.States.Set(neighbour.Peer, _crowdState);
        return true;
    }

    /// <summary>Truth shows those in sight of whom the mesh brings nothing, as long as it is asked to.</summary>
    private void AskForUnseen(long nowMs)
    {
        if (!TruthLive || Authority == AuthorityMode.Server)
            return;
        _unseen.Clear();
        foreach (var neighbour in _order)
        {
            if (
                neighbour.IsInSight
                && nowMs - Math.Max(neighbour.MeshAtMs, neighbour.SightedMs) > UnseenAfterMs
                && _unseen.Count < ProtocolLimits.UnseenMax
            )
            {
                _unseen.Add(neighbour.Handle);
            }
        }

        if (_unseen.Count == 0 && _unseenTold == 0)
            return;
        // A few more or less can wait; a whole crowd cannot, and truth need not go on for nobody.
        var isUrgent = _unseen.Count == 0 || _unseen.Count > UnseenFew + (2 * _unseenTold);
        if (!isUrgent && nowMs - _unseenAtMs < UnseenAgainMs)
            return;
        _unseenTold = _unseen.Count;
        _unseenAtMs = nowMs;
        SendToTruth(Kind.Unseen, Encode(new Unseen { Handles = [.. _unseen] }));
    }

    private bool IsHeard(PeerId peer, long nowMs) =>
        FindNeighbour(peer) is { } neighbour && nowMs - neighbour.MeshAtMs < PeersYieldMs;
}
