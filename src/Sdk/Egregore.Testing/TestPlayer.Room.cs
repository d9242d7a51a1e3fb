using Egregore.Wire;

namespace Egregore.Testing;

// Chat, and a spectator's camera.
public sealed partial class TestPlayer
{
    private readonly Queue<(PeerId Speaker, string Text)> _chat = new();
    private readonly Queue<string> _notices = new();

    /// <summary>The last 10,000 chat messages that the player has seen, including its own, oldest first.</summary>
    public IReadOnlyCollection<(PeerId Speaker, string Text)> Chat => _chat;

    /// <summary>The server's last 10,000 refusals of messages other than calls, such as chat, oldest first.</summary>
    public IReadOnlyCollection<string> Notices => _notices;

    /// <summary>Sends a chat message, without advancing time.</summary>
    /// <returns>False if it is empty, over 1,024 bytes, or rate limited.</returns>
    public bool Say(string text)
    {
        var isSent = ClientCore.Say(text, Client.NowMs);
        Client.Flush();
        return isSent;
    }

    /// <summary>Moves a spectator's camera. It receives the players, rows and events around that position.</summary>
    /// <exception cref="InvalidOperationException">This is not a spectator.</exception>
    public void LookAt(Position position) => ClientCore.Player.LookAt(position);

    /// <summary>How a client enters: as a spectator, or with options for a room that it creates.</summary>
    internal readonly record struct Entry(bool IsSpectator = false, object? Options = null);
}
