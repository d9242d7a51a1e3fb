#nullable enable

using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using Egregore.Client;

namespace Egregore;

/// <summary>The logic of <c>EgregoreConnection</c>, without Godot. It raises all events in an update.</summary>
internal sealed class WorldSession : IDisposable
{
    private readonly CancellationTokenSource _left = new();
    private readonly Task<GameClient> _joining;
    private HashSet<PeerId> _visible = [];
    private HashSet<PeerId> _previous = [];
    private bool _isLive = true;
    private bool _isUpdating;

    public WorldSession(string server, GameClientOptions options) =>
        _joining = Task.Run(() => GameClient.JoinAsync(new(server), ExportedGame.Create(), options, null, _left.Token));

    public event Action<GameClient>? Joined;
    public event Action<string>? Ended;
    public event Action<bool>? LiveChanged;
    public event Action<GamePlayer>? PlayerAppeared;
    public event Action<PeerId>? PlayerDisappeared;

    public GameClient? Client { get; private set; }

    public void Update()
    {
        if (_left.IsCancellationRequested || !_joining.IsCompleted)
            return;
        if ((_joining.Exception?.InnerException?.Message ?? Client?.Refusal) is { } reason)
        {
            Dispose();
            Ended?.Invoke(reason);
            return;
        }

        _isUpdating = true;
        try
        {
            Play(_joining.Result);
        }
        finally
        {
            _isUpdating = false;
            if (_left.IsCancellationRequested)
                Dispose();
        }
    }

    /// <summary>If a listener calls it, the client leaves at the end of the update.</summary>
    public void Dispose()
    {
        _left.Cancel();
        (Client, LiveChanged, PlayerAppeared, PlayerDisappeared) = (null, null, null, null);
        if (_isUpdating)
            return;
        // This runs immediately, unless the join is still in progress.
        _joining.ContinueWith(
            joined => joined.Result.Dispose(),
            TaskContinuationOptions.OnlyOnRanToCompletion | TaskContinuationOptions.ExecuteSynchronously
        );
    }

    private void Play(GameClient client)
    {
        if (Client is null)
        {
            Client = client;
            Joined?.Invoke(client);
        }

        client.Update();
        if (_isLive != client.IsLive)
        {
            _isLive = client.IsLive;
            LiveChanged?.Invoke(_isLive);
        }

        (_previous, _visible) = (_visible, _previous);
        _visible.Clear();
        foreach (var player in client.Players)
        {
            _visible.Add(player.Id);
            if (!_previous.Remove(player.Id))
                PlayerAppeared?.Invoke(player);
        }

        foreach (var id in _previous)
            PlayerDisappeared?.Invoke(id);
    }
}
