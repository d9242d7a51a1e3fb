using System.ComponentModel;
using Egregore.Wire;

namespace Egregore.Modules;

/// <summary>What a <see cref="ClientModule"/> has besides if it judges players.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IJudgeHost : IClientHost
{
    /// <summary>Whether a server is there, which judges by itself.</summary>
    bool HasServer { get; }

    /// <summary>
    /// Ends the links to a player and shows nothing of them, until <see cref="Admit"/> or until a server introduces
    /// them again.
    /// </summary>
    void Remove(PeerId player);

    /// <summary>The player may come back.</summary>
    void Admit(PeerId player);
}
