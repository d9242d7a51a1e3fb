using System.ComponentModel;
using Egregore.Protocol;
using Egregore.World.Rollback;

namespace Egregore.World.Client;

/// <summary>Plays the events of predicted seat rules at once, and holds back the server's versions of them.</summary>
/// <remarks>
/// The server's version is the next one with the same name. It need not be equal, since the server has seen the
/// touched row elsewhere.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RuleEvents
{
    // Without deltas, as in an outage, the oldest are cancelled.
    private const int EntriesMax = 256;

    // Oldest first.
    private readonly List<Entry> _entries = [];

    /// <summary>Receives them. Nothing is predicted without one.</summary>
    public IPredictedEventListener? Listener { get; set; }

    /// <summary>Takes an event of the server's run of a seat rule. Returns whether it was played already.</summary>
    public bool Confirm(string name)
    {
        var index = _entries.FindIndex(entry => entry.Name == name);
        if (index >= 0)
            Settle(index, isConfirmed: true);
        return index >= 0;
    }

    internal void Play(long tick, in EmittedEvent emitted)
    {
        if (Listener is null || emitted.IsHeldBack)
            return;
        ModuleMessageView.TryRead(emitted.Message, out var view);
        var name = view.Name;
        if (_entries.Find(entry => entry.MayRecur && entry.Name == name) is { } played)
        {
            played.Tick = tick;
            played.MayRecur = false;
            return;
        }

        if (_entries.Count == EntriesMax)
            Settle(0, isConfirmed: false);
        _entries.Add(new Entry(name, Listener.Play(emitted.Message)) { Tick = tick });
    }

    /// <summary>After a correction, the same rules run again, perhaps in other ticks.</summary>
    internal void OnCorrected() => _entries.ForEach(static entry => entry.MayRecur = true);

    /// <summary>Cancels those up to a tick, of which only the low bits are known.</summary>
    internal void Cancel(ushort lowBits)
    {
        for (var i = _entries.Count - 1; i >= 0; i--)
        {
            if ((short)(lowBits - _entries[i].Tick) >= 0)
                Settle(i, isConfirmed: false);
        }
    }

    internal void CancelAll()
    {
        while (_entries.Count > 0)
            Settle(0, isConfirmed: false);
    }

    private void Settle(int index, bool isConfirmed)
    {
        var number = _entries[index].Number;
        _entries.RemoveAt(index);
        Listener!.Settle(number, isConfirmed);
    }

    private sealed class Entry(string name, uint number)
    {
        public string Name => name;

        public uint Number => number;

        public long Tick { get; set; }

        /// <summary>Whether the next prediction with its name is this event again.</summary>
        public bool MayRecur { get; set; }
    }
}
