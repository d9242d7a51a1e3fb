using System.Security.Cryptography;
using Egregore;
using Egregore.Client;
using Godot;

/// <summary>Owns a <see cref="GameClient"/>, and updates it in each frame. No member waits for the network.</summary>
/// <remarks>It leaves when it exits the tree, so make it an autoload to play across a change of scene.</remarks>
[GlobalClass]
public partial class EgregoreConnection : Node
{
    // Other nodes then read this frame's rows.
    private const int BeforeOtherNodes = -100;

    // Null unless a join is in progress.
    private CancellationTokenSource? _joining;

    /// <summary><see cref="Client"/> has a position and its first rows.</summary>
    [Signal]
    public delegate void JoinedEventHandler();

    /// <summary><see cref="Client"/> has become null. A lost connection does not cause this: it reconnects.</summary>
    [Signal]
    public delegate void LeftEventHandler();

    /// <summary>The join has failed, or the server has removed the player for good.</summary>
    [Signal]
    public delegate void FailedEventHandler(string reason);

    /// <summary>The server's URL.</summary>
    [Export]
    public string Server { get; set; } = "http://127.0.0.1:5170";

    /// <summary>The name that other players see. If it is empty, the server assigns one.</summary>
    [Export]
    public string PlayerName { get; set; } = "";

    /// <summary>A room's name or code. If it is empty, the options of <see cref="Join"/> choose the room.</summary>
    [Export]
    public string Room { get; set; } = "";

    /// <summary>The file that keeps the player's identity. If it is empty, each join is a new player.</summary>
    [Export]
    public string KeyFile { get; set; } = "user://egregore.key";

    /// <summary>The client, from <see cref="Joined"/> until <see cref="Left"/>; otherwise null.</summary>
    public GameClient? Client { get; private set; }

    /// <summary>Leaves, and starts to join. <see cref="Joined"/> or <see cref="Failed"/> follows.</summary>
    /// <param name="game">A new instance of the class that the server runs.</param>
    /// <param name="options">Further settings. This node's properties replace the name, the room and the key.</param>
    public async void Join(Game game, GameClientOptions? options = null)
    {
        Leave();
        using var joining = new CancellationTokenSource();
        _joining = joining;
        try
        {
            var client = await ConnectAsync(game, options ?? new(), joining.Token);
            if (joining.IsCancellationRequested)
            {
                await client.DisposeAsync();
                return;
            }

            _joining = null;
            Client = client;
            EmitSignalJoined();
        }
        catch (Exception) when (joining.IsCancellationRequested)
        {
            // Leave has ended this attempt, and this node may have been freed.
        }
        catch (Exception e) when (e is HttpRequestException or IOException or CryptographicException or FormatException)
        {
            EmitSignalFailed(e.Message);
        }
        finally
        {
            if (_joining == joining)
                _joining = null;
        }
    }

    /// <summary>Cancels a join, or leaves the world. The client says goodbye in the background.</summary>
    public void Leave()
    {
        _joining?.Cancel();
        _joining = null;
        if (Client is not { } client)
            return;
        Client = null;
        _ = client.DisposeAsync().AsTask();
        EmitSignalLeft();
    }

    public override void _EnterTree()
    {
        // The server does not pause, and drops a client that stops answering.
        ProcessMode = ProcessModeEnum.Always;
        ProcessPriority = BeforeOtherNodes;
    }

    public override void _Process(double delta)
    {
        Client?.Update();
        if (Client?.Refusal is not { } reason)
            return;
        Leave();
        EmitSignalFailed(reason);
    }

    public override void _ExitTree() => Leave();

    private Task<GameClient> ConnectAsync(Game game, GameClientOptions options, CancellationToken cancel)
    {
        var server = new Uri(Server);
        options = options with
        {
            Name = PlayerName,
            Room = Room.Length > 0 ? Room : options.Room,
            KeyFile = KeyFile.Length > 0 ? ProjectSettings.GlobalizePath(KeyFile) : null,
            Log = text => GD.PushWarning(text),
        };
        return GameClient.JoinAsync(server, game, options, cancellationToken: cancel);
    }
}
