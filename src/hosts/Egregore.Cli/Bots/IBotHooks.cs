using Egregore.Peer;
using Egregore.Wire;

namespace Egregore.Cli.Bots;

/// <summary>Changes a bot's client. The engine's own tools make cheating bots with it.</summary>
internal interface IBotHooks
{
    /// <summary>Whether the bot repeats its last reducer call in every tick.</summary>
    bool RepeatsCalls { get; }

    /// <summary>Replaces the bot's motion and transport. Called once, before the other members.</summary>
    (IMotion Motion, IClientCoreHost Host) Wrap(IMotion motion, IClientCoreHost host, PeerId self, long nowMs);

    /// <summary>The time up to which the bot's motion advances.</summary>
    long MotionTimeMs(long nowMs);

    /// <summary>Called at the end of each tick.</summary>
    void Tick(long nowMs);
}
