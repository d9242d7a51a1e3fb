using Egregore.Content.Sharing;
using Egregore.Modules;

[assembly: LoadOnDemand]

namespace Egregore.Content;

/// <summary>Lets players create, review and share characters, items, quests, maps and dialogs, peer to peer.</summary>
/// <param name="options">Bounds; null for the defaults.</param>
public sealed class ContentModule(ContentOptions? options = null) : Module
{
    /// <inheritdoc/>
    public override bool NeedsMesh => true;

    /// <inheritdoc/>
    public override ClientModule CreateClient() => new ContentClient(options);
}
