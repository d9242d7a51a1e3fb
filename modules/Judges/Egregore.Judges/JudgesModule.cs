using Egregore.Modules;

[assembly: LoadOnDemand]

namespace Egregore.Judges;

/// <summary>Lets players remove cheaters by vote while the server is down.</summary>
public sealed class JudgesModule : Module
{
    /// <inheritdoc/>
    public override ClientModule CreateClient() => new JudgesClient();
}
