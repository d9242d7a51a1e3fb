namespace Egregore.World.Interest;

/// <summary>
/// A body's latest states, so that a viewer that was sent one of them can be sent a delta. Versions count changes;
/// versions older than <see cref="Depth"/> are dropped.
/// </summary>
internal sealed class MotionHistory(int lookBytes)
{
    /// <summary>States kept: at 20 Hz, one that was sent 1.6 s ago.</summary>
    public const int Depth = 32;

    private readonly InterestPosition[] _places = new InterestPosition[Depth];
    private readonly byte[] _looks = new byte[Depth * lookBytes];
    private uint _first = 1;

    /// <summary>Version of the latest state; 0: none since <see cref="Clear"/>.</summary>
    public uint Latest { get; private set; }

    /// <summary>The last version that viewers could not have extrapolated; 0: none.</summary>
    public uint Urgent { get; set; }

    public InterestPosition Place => _places[Latest % Depth];

    public ReadOnlySpan<byte> Look => LookAt(Latest);

    /// <summary>
    /// Forgets all: the handle is another body's. Versions go on, so that nobody takes its states for the old one's.
    /// </summary>
    public void Clear()
    {
        if (Latest != 0)
            _first = Latest + 1;
        Latest = Urgent = 0;
    }

    /// <summary>Takes a state; one that is as the latest is no new version.</summary>
    public void Add(in InterestPosition place, ReadOnlySpan<byte> look)
    {
        if (Latest != 0 && Place == place && Look.SequenceEqual(look))
            return;
        var version = Latest == 0 ? _first : Latest + 1;
        // After 2^32 states the count begins anew, and everybody is sent whole ones for a while.
        if (version == 0)
            (_first, version, Urgent) = (1, 1, 0);
        Latest = version;
        _places[version % Depth] = place;
        look.CopyTo(_looks.AsSpan((int)(version % Depth) * lookBytes, lookBytes));
    }

    /// <summary>Whether a version is still known.</summary>
    public bool Knows(uint version) => version >= _first && version <= Latest && Latest - version < Depth;

    public InterestPosition PlaceAt(uint version) => _places[version % Depth];

    public ReadOnlySpan<byte> LookAt(uint version) => _looks.AsSpan((int)(version % Depth) * lookBytes, lookBytes);
}
