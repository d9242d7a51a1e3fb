using System.Runtime.InteropServices;

namespace Egregore.World;

/// <summary>
/// Divides a world's time among the parts that it runs, so that a late tick can name its cause. A part is a
/// <see cref="ReducerDefinition"/>, or the constant name of a phase. Its time excludes the parts inside it.
/// </summary>
internal sealed class WorkProfile
{
    private static readonly object Idle = new();

    private readonly Dictionary<object, long> _timestamps = new(ReferenceEqualityComparer.Instance);
    private object _current = Idle;
    private long _since;
    private long _total;

    /// <summary>The host's clock. Without one, nothing takes time.</summary>
    public TimeProvider? Clock { get; set; }

    /// <summary>The time of all parts since the last <see cref="Clear"/>, in milliseconds.</summary>
    public double TotalMs => MsOf(_total);

    /// <summary>The part that has taken the most time since the last <see cref="Clear"/>.</summary>
    public (string Name, double Ms) FindLongest()
    {
        var (part, timestamps) = _timestamps.DefaultIfEmpty(new("", 0)).MaxBy(one => one.Value);
        return (part is ReducerDefinition reducer ? NameOf(reducer) : (string)part, MsOf(timestamps));
    }

    /// <summary>Charges a part until the scope ends.</summary>
    public Scope Enter(object part) => new(this, SwitchTo(part));

    /// <summary>Charges a part for the rest of the open scope, and returns the one before it.</summary>
    public object SwitchTo(object part)
    {
        var now = Clock?.GetTimestamp() ?? 0;
        var before = _current;
        if (before != Idle && now > _since)
        {
            CollectionsMarshal.GetValueRefOrAddDefault(_timestamps, before, out _) += now - _since;
            _total += now - _since;
        }

        _current = part;
        _since = now;
        return before;
    }

    public void Clear()
    {
        _timestamps.Clear();
        _total = 0;
    }

    private static string NameOf(ReducerDefinition reducer) =>
        reducer.Name == EngineNames.Tick ? reducer.Title : $"reducer {reducer.Title}";

    private double MsOf(long timestamps) => Clock?.GetElapsedTime(0, timestamps).TotalMilliseconds ?? 0;

    public readonly ref struct Scope(WorkProfile profile, object outer)
    {
        public void Dispose() => profile.SwitchTo(outer);
    }
}
