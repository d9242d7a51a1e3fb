namespace Egregore.World;

/// <summary>Supplies an avatar's inputs.</summary>
internal interface IInputSource
{
    /// <summary>Writes the input for a tick. Returns false if the avatar does not move in it.</summary>
    bool TryRead(long tick, ReadOnlySpan<byte> state, Span<byte> input);
}

/// <summary>What has happened to an avatar since its host last cleared the flags.</summary>
[Flags]
internal enum AvatarChanges : byte
{
    None = 0,

    /// <summary>A step has changed its state, or one of its rows.</summary>
    Stepped = 1,

    /// <summary>A reducer has changed its state.</summary>
    Edited = 2,

    /// <summary>A reducer has teleported it.</summary>
    Teleported = 4,

    /// <summary>Its input differs from that of the previous step.</summary>
    InputChanged = 8,

    /// <summary>The step of a row has moved it by more than a unit, as a blink does.</summary>
    Leapt = 16,
}

/// <summary>A player or a bot in a <see cref="Simulation"/>.</summary>
internal sealed class Avatar(PeerId id, int stateBytes)
{
    public PeerId Id => id;

    /// <summary>The motion state, which ends with the input that produced it.</summary>
    public byte[] State { get; } = new byte[stateBytes];

    /// <summary>
    /// False while the player is away. Reducers can then move it, but not see it, and it takes no steps.
    /// </summary>
    public bool IsPresent { get; set; }

    /// <summary>Whether it has no client.</summary>
    public bool IsBot { get; set; }

    /// <summary>Whether the game's <c>[Bot]</c> method plays it, in place of <see cref="Inputs"/>.</summary>
    public bool RunsBot { get; set; }

    /// <summary>What that method has chosen for the running tick.</summary>
    public byte[]? BotInput { get; set; }

    /// <summary>Null if another machine steps it.</summary>
    public IInputSource? Inputs { get; set; }

    /// <summary>For each of the game's areas, whether it is inside. Null before its first step.</summary>
    public bool[]? IsInside { get; set; }

    /// <summary>Counts its teleports, so that clients need not infer them from the distance.</summary>
    public byte Teleports { get; set; }

    public AvatarChanges Changes { get; set; }

    /// <summary>Whether a reducer has changed its state or its rows in a way that its client does not know.</summary>
    public bool IsMispredicted { get; set; }

    /// <summary>The last transaction, other than steps, that has changed its rows.</summary>
    public ulong EditedIn { get; set; }

    /// <summary>The last transaction of a player's call or touch that has changed its rows or its state.</summary>
    public ulong CalledIn { get; set; }

    /// <summary>On a server, the real time of its steps that has not been charged yet.</summary>
    public TimeSpan Work { get; set; }

    /// <summary>Pauses its steps while they keep exceeding their budget.</summary>
    public StepThrottle Throttle => field ??= new();

    /// <summary>In a rollback room: the number under which its inputs are recorded.</summary>
    public int? Slot { get; set; }
}
