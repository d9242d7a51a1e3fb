using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Egregore.Browser.Format;
using Egregore.Client.Core;

namespace Egregore.Browser;

/// <summary>Writes the records of the visible players, at their interpolated positions.</summary>
internal sealed class PlayerFeed(ClientCore core, FrameRecords records)
{
    private const double Unit = 256;

    /// <summary>A player out of sight is shown as stale after this much silence.</summary>
    private const int StaleMs = 1_000;

    /// <summary>A player is shown as corrected for this long after its inputs were found forged or too fast.</summary>
    private const int CorrectedMs = 2_000;

    // One for each neighbour, in the same order.
    private readonly List<Shown> _shown = [];
    private uint _handle;

    /// <summary>Adds one record with all players, the local one first.</summary>
    public void AddRecords(double nowMs)
    {
        var own = core.Player;
        if (!own.HasBegun)
            return;
        var others = FollowNeighbours();
        var seats = core.Seats.Joined;
        for (var i = 0; i < seats.Count; i++)
            records.Add(RecordType.Person, new PersonHead { Id = seats[i].Id, Handle = SeatHandle(i) }, seats[i].Name);

        var size = Unsafe.SizeOf<PlayerHead>() + own.Now.Length;
        var body = records.Add(RecordType.Players, 0, size * (1 + seats.Count + others));
        Write(body, default, own.ShownAt(nowMs), own.ShownState(nowMs));
        for (var i = 0; i < seats.Count; i++)
        {
            body = body[size..];
            var motion = seats[i].Motion;
            Write(body, new PlayerHead { Handle = SeatHandle(i) }, motion.ShownAt(nowMs), motion.ShownState(nowMs));
        }

        foreach (var shown in CollectionsMarshal.AsSpan(_shown))
        {
            if (shown.Name is null)
                continue;
            var neighbour = shown.Neighbour;
            body = body[size..];
            core.TryShow(neighbour, nowMs, out var position, out var state);
            Write(body, HeadOf(neighbour, shown.Handle, nowMs), position, state);
        }
    }

    public static void Write(Span<byte> to, PlayerHead head, ShownPosition position, ReadOnlySpan<byte> state)
    {
        (head.X, head.Y, head.Z) = (position.X / Unit, position.Y / Unit, position.Z / Unit);
        MemoryMarshal.Write(to, head);
        state.CopyTo(to[Unsafe.SizeOf<PlayerHead>()..]);
    }

    private static uint SeatHandle(int index) => uint.MaxValue - (uint)index;

    private PlayerHead HeadOf(Neighbour neighbour, uint handle, double nowMs)
    {
        return new PlayerHead
        {
            Handle = handle,
            RttMs = core.HasMesh && core.Mesh.FindLink(neighbour.Peer) is { } link ? link.RttMs : -1,
            Path = neighbour.Path,
            IsStale = !neighbour.IsInSight && nowMs - neighbour.HeardAtMs > StaleMs,
            IsCorrected = nowMs - neighbour.CheatedAtMs < CorrectedMs,
        };
    }

    /// <summary>Returns how many neighbours the page shows.</summary>
    private int FollowNeighbours()
    {
        var (neighbours, count, shownCount) = (core.Neighbours, core.Neighbours.Count, 0);
        for (var i = 0; i < count; i++)
        {
            // New neighbours come last, so one that is out of place has gone.
            var neighbour = neighbours[i];
            while (i < _shown.Count && _shown[i].Neighbour != neighbour)
                _shown.RemoveAt(i);
            if (i == _shown.Count)
                _shown.Add(new Shown(neighbour, ++_handle));
            var shown = _shown[i];
            if (shown.Name != neighbour.Name)
                Introduce(shown, neighbour);
            shownCount += shown.Name is null ? 0 : 1;
        }

        _shown.RemoveRange(count, _shown.Count - count);
        return shownCount;
    }

    /// <summary>Shows a player that has a position, once the server or the mesh has supplied its name.</summary>
    private void Introduce(Shown shown, Neighbour neighbour)
    {
        if (neighbour.Track.IsEmpty || (neighbour.Name.Length == 0 && !neighbour.IsInSight))
            return;
        shown.Name = neighbour.Name;
        records.Add(RecordType.Person, new PersonHead { Id = neighbour.Peer, Handle = shown.Handle }, neighbour.Name);
    }

    /// <summary>A neighbour as the page knows it.</summary>
    private sealed class Shown(Neighbour neighbour, uint handle)
    {
        public Neighbour Neighbour => neighbour;

        public uint Handle => handle;

        /// <summary>The name that the page has; null until it has one.</summary>
        public string? Name { get; set; }
    }
}
