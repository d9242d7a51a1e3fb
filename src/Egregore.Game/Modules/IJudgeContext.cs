using System.ComponentModel;

namespace Egregore.Modules;

/// <summary>Additional host services for a <see cref="ClientModule"/> that judges players.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IJudgeContext : IClientModuleContext
{
    /// <summary>Whether a server is available. If so, the server does the judging.</summary>
    bool HasServer { get; }

    /// <summary>
    /// Closes the links to a player and hides that player, until <see cref="Admit"/> or until a server introduces the
    /// player again.
    /// </summary>
    void Remove(PeerId player);

    /// <summary>Allows a removed player to return.</summary>
    void Admit(PeerId player);
}
