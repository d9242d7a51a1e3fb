using System.Buffers.Binary;
using Egregore.Peer;
using Egregore.World;

namespace Egregore.Tab;

/// <summary>Tells the page who is there and where, played back smoothly.</summary>
internal sealed class PlayerFeed(
    IMotion motion,
    Participant participant,
    OwnMotion own,
    LinkFigures links,
    FrameRecords records
)
{
    private const int HeadBytes = 36;
    private const double Unit = 256;

    /// <summary>Nothing was heard of a player for so long.</summary>
    private const int StaleMs = 1_000;

    /// <summary>A player is shown as corrected for so long after the last state that broke the rules.</summary>
    private const int CorrectedMs = 2_000;

    private readonly Dictionary<Neighbour, Shown> _shown = [];
    private readonly List<Neighbour> _gone = [];
    private uint _handle;

    /// <summary>A record of all players, the own one first.</summary>
    public void Tell(double nowMs)
    {
        if (!own.HasBegun)
            return;
        foreach (var neighbour in participant.Neighbours)
            Introduce(neighbour);
        ForgetGone();
        links.Read(nowMs);

        var size = HeadBytes + motion.StateSizeBytes;
        var body = records.Add(RecordType.Players, 0, size * (1 + _shown.Count));
        Write(body, 0, own.Place(nowMs), own.Now);
        foreach ((var neighbour, var shown) in _shown)
        {
            body = body[size..];
            WriteWay(body, neighbour, nowMs);
            shown.Playback.TryShow(nowMs, participant.LagMs(neighbour), out var place, out var state);
            Write(body, shown.Handle, place, state);
        }
    }

    private static void Write(Span<byte> to, uint handle, ShownPlace place, ReadOnlySpan<byte> state)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(to, handle);
        BinaryPrimitives.WriteDoubleLittleEndian(to[4..], place.X / Unit);
        BinaryPrimitives.WriteDoubleLittleEndian(to[12..], place.Y / Unit);
        BinaryPrimitives.WriteDoubleLittleEndian(to[20..], place.Z / Unit);
        state.CopyTo(to[HeadBytes..]);
    }

    private void WriteWay(Span<byte> to, Neighbour neighbour, double nowMs)
    {
        BinaryPrimitives.WriteSingleLittleEndian(to[28..], (float)links.RttMs(neighbour));
        to[32] = (byte)neighbour.Path;
        // Truth says nothing of those who stand still.
        var isQuiet = neighbour is { IsInSight: true, Path: NeighbourPath.Truth };
        to[33] = (byte)(!isQuiet && nowMs - neighbour.Track.NewestAtMs > StaleMs ? 1 : 0);
        to[34] = (byte)(nowMs - neighbour.RejectedAtMs < CorrectedMs ? 1 : 0);
    }

    /// <summary>Whoever has a place is shown, once truth or the mesh has said the name.</summary>
    private void Introduce(Neighbour neighbour)
    {
        if (neighbour.Track.IsEmpty || (neighbour.Name.Length == 0 && !neighbour.IsInSight))
            return;
        if (!_shown.TryGetValue(neighbour, out var shown))
        {
            var playback = new Playback(motion, neighbour.Track, participant.Cache.Db);
            _shown[neighbour] = shown = new Shown(++_handle, playback);
        }

        if (shown.Name == neighbour.Name)
            return;
        shown.Name = neighbour.Name;
        var head = records.Add(RecordType.Person, 4 + 16, neighbour.Name);
        BinaryPrimitives.WriteUInt32LittleEndian(head, shown.Handle);
        BinaryPrimitives.WriteUInt64LittleEndian(head[4..], neighbour.Peer.High);
        BinaryPrimitives.WriteUInt64LittleEndian(head[12..], neighbour.Peer.Low);
    }

    private void ForgetGone()
    {
        foreach (var neighbour in _shown.Keys)
        {
            if (participant.FindNeighbour(neighbour.Peer) != neighbour)
                _gone.Add(neighbour);
        }

        foreach (var neighbour in _gone)
            _shown.Remove(neighbour);
        _gone.Clear();
    }

    /// <summary>A neighbour as the page knows it.</summary>
    private sealed class Shown(uint handle, Playback playback)
    {
        public uint Handle => handle;

        public Playback Playback => playback;

        /// <summary>As the page knows it; null: it does not know the player.</summary>
        public string? Name { get; set; }
    }
}
