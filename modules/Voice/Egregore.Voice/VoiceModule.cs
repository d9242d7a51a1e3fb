using Egregore.Modules;

[assembly: LoadOnDemand]

namespace Egregore.Voice;

/// <summary>
/// Voice chat over direct links. The server gives each player who has joined it at most eight partners: the nearest
/// ones of its team within range. Pages use <c>/modules/voice.js</c>. A <c>TestWorld</c> has no voice.
/// </summary>
[ServerModule("Egregore.Voice.Server.VoiceServer, Egregore.Voice.Server")]
public sealed class VoiceModule : Module
{
    /// <summary>
    /// The distance at which a voice has faded out, 1 to 64 units. It needs a motion with positions. Default null:
    /// voices have no distance and no direction.
    /// </summary>
    public double? Range
    {
        get;
        init =>
            field = value is null or (>= 1 and <= 64)
                ? value
                : throw new ArgumentOutOfRangeException(nameof(Range), value, "It must be 1 to 64 units, or null.");
    }

    /// <summary>
    /// Returns a player's team, or null if the player may neither speak nor listen. It may read tables, and runs on the
    /// server twice a second for each player in voice chat. An exception counts as null. Default: a single team.
    /// </summary>
    public Func<PeerId, int?> Team { get; init; } = static _ => 0;

    /// <inheritdoc/>
    public override WorldModule? CreateWorld(IWorldModuleContext world) =>
        (world.Services.GetService(typeof(IVoiceService)) as IVoiceService)?.Open(this, world);
}

/// <summary>Implemented by the module's server part, which clients do not load.</summary>
[DeviceService("Egregore.Voice.Server.VoiceService, Egregore.Voice.Server")]
public interface IVoiceService
{
    /// <summary>Creates a world's part of the module.</summary>
    WorldModule Open(VoiceModule voice, IWorldModuleContext world);
}
