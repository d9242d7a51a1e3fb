using Egregore.Modules;

namespace Egregore.SharedState;

/// <summary>
/// Gives pages <c>world.broadcast</c> and <c>world.shared</c>: transient state that clients exchange over the mesh,
/// also while the server is down. The game's rules never see it, and nothing is stored.
/// </summary>
public sealed class SharedStateModule : Module
{
    /// <inheritdoc/>
    public override bool NeedsMesh => true;

    /// <inheritdoc/>
    public override ClientModule CreateClient() => new SharedStateClient();
}
