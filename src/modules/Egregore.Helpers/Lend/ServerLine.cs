using Egregore.Wire;

namespace Egregore.Helpers.Lend;

/// <summary>The connection as it is now: there or not, welcomed or not yet.</summary>
internal sealed class ServerLine
{
    private LendSocket? _socket;

    /// <summary>What the server said when it took this helper; null until then.</summary>
    public HelperWelcome? Welcome { get; set; }

    public void Open(LendSocket socket) => _socket = socket;

    public void Lose()
    {
        _socket = null;
        Welcome = null;
    }

    /// <summary>Sends a message; without a connection nobody is there to hear it.</summary>
    /// <exception cref="IOException">The connection cannot carry more.</exception>
    public void Send<T>(Kind kind, T message)
        where T : class, IFlatTable<T>
    {
        if (_socket is { } socket && !socket.Send(kind, message))
            throw new IOException("the connection is too slow for what it has to carry");
    }

    /// <summary>Closes the connection in good order.</summary>
    public async Task CloseAsync()
    {
        if (_socket is { } socket)
            await socket.CloseAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (_socket is { } socket)
            await socket.DisposeAsync();
    }
}
