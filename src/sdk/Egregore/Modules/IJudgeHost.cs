using System.ComponentModel;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Modules;

/// <summary>What a <see cref="ClientModule"/> has besides if it judges players.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IJudgeHost : IClientHost
{
    /// <summary>How players may move.</summary>
    IMotionRules Rules { get; }

    /// <summary>Whether a server is there, which judges by itself.</summary>
    bool HasServer { get; }

    /// <summary>Shows the server signed states that break the rules; nothing happens without one.</summary>
    /// <param name="accusation">An <see cref="Accusation"/>.</param>
    void Accuse(ReadOnlySpan<byte> accusation);

    /// <summary>
    /// Ends the links to a player and shows nothing of them, until <see cref="Admit"/> or until a server introduces
    /// them again.
    /// </summary>
    void Remove(PeerId player);

    /// <summary>The player may come back.</summary>
    void Admit(PeerId player);
}
