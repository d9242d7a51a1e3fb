#nullable enable

using Egregore.Client;
using Godot;

namespace Egregore;

/// <summary>Joins a world, updates its client before other nodes run, and leaves when it exits the tree.</summary>
/// <remarks>Signals name a player by the text of its id. For typed rows and calls, use <see cref="Client"/>.</remarks>
[GlobalClass]
public partial class EgregoreConnection : Node
{
    private WorldSession? _session;

    public EgregoreConnection()
    {
        // Without updates, the server would drop a player whose game is paused.
        ProcessMode = ProcessModeEnum.Always;
        ProcessPriority = -100;
    }

    /// <summary>The player has a position, and the tables have their initial rows.</summary>
    [Signal]
    public delegate void JoinedEventHandler();

    /// <summary>The join has failed, or the server has ended the session.</summary>
    [Signal]
    public delegate void EndedEventHandler(string reason);

    /// <summary>The connection was lost or restored. The client reconnects automatically.</summary>
    [Signal]
    public delegate void LiveChangedEventHandler(bool isLive);

    /// <summary>A player has become visible. That includes the local one.</summary>
    [Signal]
    public delegate void PlayerAppearedEventHandler(string id, string name);

    /// <summary>A player has left, or is out of sight.</summary>
    [Signal]
    public delegate void PlayerDisappearedEventHandler(string id);

    /// <summary>A chat message has arrived. Show it without BBCode.</summary>
    [Signal]
    public delegate void SaidEventHandler(string id, string text);

    /// <summary>The server has sent a warning for the player.</summary>
    [Signal]
    public delegate void NoticeReceivedEventHandler(string text);

    /// <summary>The server's URL, including any path prefix.</summary>
    [Export]
    public string Server { get; set; } = "http://127.0.0.1:5170";

    /// <summary>The display name, cut to 32 characters.</summary>
    [Export]
    public string PlayerName { get; set; } = "";

    /// <summary>A room's name, or a private room's code. Empty: the main world.</summary>
    [Export]
    public string Room { get; set; } = "";

    /// <summary>Stores the player's identity, as in <c>user://player.key</c>. Empty: a new player each time.</summary>
    [Export]
    public string KeyFile { get; set; } = "";

    /// <summary>Whether the player has agreed to link with strangers, who then learn its IP address.</summary>
    public bool LinkWithStrangers { get; set; }

    /// <summary>Whether to join when the node is ready. Otherwise, call <see cref="Join"/>.</summary>
    [Export]
    public bool JoinOnReady { get; set; } = true;

    /// <summary>The client while the player is in a world; otherwise null.</summary>
    public GameClient? Client => _session?.Client;

    /// <summary>Leaves the current world, and begins to join with this node's properties.</summary>
    public void Join() =>
        JoinWith(
            new GameClientOptions
            {
                Name = PlayerName,
                LinkWithStrangers = LinkWithStrangers,
                Room = Room == "" ? null : Room,
                KeyFile = KeyFile == "" ? null : ProjectSettings.GlobalizePath(KeyFile),
            }
        );

    /// <summary>
    /// Joins with the given options, such as matchmaking. Of this node's properties, it uses only <c>Server</c>.
    /// </summary>
    public void JoinWith(GameClientOptions options)
    {
        Leave();
        _session = new WorldSession(Server, options);
        _session.Joined += OnJoined;
        _session.Ended += reason => EmitSignal(SignalName.Ended, reason);
        _session.LiveChanged += isLive => EmitSignal(SignalName.LiveChanged, isLive);
        _session.PlayerAppeared += player => EmitSignal(SignalName.PlayerAppeared, player.Id.ToString(), player.Name);
        _session.PlayerDisappeared += id => EmitSignal(SignalName.PlayerDisappeared, id.ToString());
    }

    /// <summary>Leaves the world, or cancels the join. It blocks for at most a second.</summary>
    public void Leave() => _session?.Dispose();

    public override void _Ready()
    {
        if (JoinOnReady)
            Join();
    }

    public override void _Process(double delta) => _session?.Update();

    public override void _ExitTree() => Leave();

    private void OnJoined(GameClient client)
    {
        client.Said += (id, text) => EmitSignal(SignalName.Said, id.ToString(), text);
        client.NoticeReceived += text => EmitSignal(SignalName.NoticeReceived, text);
        client.ModuleFailed += (module, e) => GD.PushError($"The module {module} failed: {e}");
        EmitSignal(SignalName.Joined);
    }
}
