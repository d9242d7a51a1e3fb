namespace Egregore.Testing;

// Chat and notices.
public sealed partial class TestPlayer
{
    private readonly Queue<(PeerId Speaker, string Text)> _chat = new();
    private readonly Queue<string> _notices = new();

    /// <summary>The last 10,000 chat messages that the player has seen, including its own, oldest first.</summary>
    public IReadOnlyCollection<(PeerId Speaker, string Text)> Chat => _chat;

    /// <summary>The server's last 10,000 refusals of messages other than calls, such as chat, oldest first.</summary>
    public IReadOnlyCollection<string> Notices => _notices;

    /// <summary>How a client enters: as a spectator, or with options for a room that it creates.</summary>
    internal readonly record struct Entry(bool IsSpectator = false, object? Options = null);
}
