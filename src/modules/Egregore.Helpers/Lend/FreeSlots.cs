using Egregore.Wire;
using Egregore.Work;

namespace Egregore.Helpers.Lend;

/// <summary>
/// Slots that the server may give tasks to. A slot is parked when a worker is free for it, and is used up by the task
/// that comes. With them goes what this helper holds and has tried, where that has changed.
/// </summary>
internal sealed class FreeSlots(ServerLine line, KernelStore kernels, BlockCache blocks)
{
    private const int HeldMax = 64;

    private int _parked;
    private byte[] _heldSaid = [];
    private byte[] _triedSaid = [];

    /// <summary>Why this machine computes nothing for now, or null.</summary>
    public string? Pause { get; private set; }

    /// <summary>The helper takes its leave: nothing is parked any more.</summary>
    public bool IsLeaving { get; private set; }

    /// <summary>The expected kernels are here: before that nothing is parked.</summary>
    public bool IsReady { get; set; }

    /// <summary>Parks as many slots as there is room for.</summary>
    /// <param name="room">Tasks that could be taken now.</param>
    public void Fill(int room)
    {
        var slots = IsReady ? Free(room) : 0;
        if (slots <= 0)
            return;
        _parked += slots;
        var held = kernels
            .Held()
            .SelectMany(kernel => kernel.ToArray())
            .Concat(blocks.Held())
            .TakeLast(HeldMax * KernelHash.Size)
            .ToArray();
        var tried = kernels.Tried();
        line.Send(
            Kind.WorkPark,
            new WorkPark
            {
                Slots = (ushort)slots,
                Held = Changed(ref _heldSaid, held),
                Tried = Changed(ref _triedSaid, tried),
            }
        );
    }

    /// <summary>Parks one slot again with an answer, where there is room for it.</summary>
    /// <returns>Slots parked: 0 or 1.</returns>
    public int Again(int room)
    {
        var park = Free(room) > 0 ? 1 : 0;
        _parked += park;
        return park;
    }

    /// <summary>A task came for a parked slot.</summary>
    public void Used() => _parked = Math.Max(0, _parked - 1);

    /// <summary>Takes parked slots back when a pause begins.</summary>
    public void SetPause(string? why)
    {
        if (why is not null && Pause is null && line.Welcome is not null)
            TakeBack();
        Pause = why;
    }

    /// <summary>Takes parked slots back for good.</summary>
    public void Leave()
    {
        IsLeaving = true;
        if (line.Welcome is not null)
            TakeBack();
    }

    /// <summary>The connection is gone, and with it all that the server knew.</summary>
    public void Forget()
    {
        IsReady = false;
        _parked = 0;
        _heldSaid = _triedSaid = [];
    }

    private void TakeBack()
    {
        _parked = 0;
        line.Send(Kind.WorkPark, new WorkPark { Paused = true });
    }

    private int Free(int room)
    {
        if (Pause is not null || IsLeaving)
            return 0;
        return Math.Min(room, line.Welcome is { CreditsMax: > 0 and var most } ? most : room) - _parked;
    }

    private static ReadOnlyMemory<byte> Changed(ref byte[] said, byte[] now)
    {
        var isSaid = now.AsSpan().SequenceEqual(said);
        said = now;
        return isSaid ? default(ReadOnlyMemory<byte>) : now;
    }
}
