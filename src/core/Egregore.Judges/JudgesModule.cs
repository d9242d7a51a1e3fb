using Egregore.Modules;

[assembly: LoadOnDemand]

namespace Egregore.Judges;

/// <summary>Lets players remove cheaters by vote while the server is down.</summary>
/// <param name="options">Bounds; null for the defaults.</param>
public sealed class JudgesModule(JudgeOptions? options = null) : Module
{
    /// <inheritdoc/>
    public override ClientModule CreateClient() => new JudgePart(options);
}
