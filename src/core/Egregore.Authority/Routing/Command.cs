using System.Buffers;
using Egregore.Authority.Sessions;
using Egregore.Wire;

namespace Egregore.Authority.Routing;

internal enum CommandType : byte
{
    /// <summary>A connection said hello: open or resume its session.</summary>
    Hello,

    /// <summary>A connection ended.</summary>
    Closed,

    /// <summary>A message of <see cref="Command.Kind"/> for truth.</summary>
    Message,

    /// <summary>A player's inputs.</summary>
    Inputs,

    /// <summary>An action beyond the session's rate: its sender waits for an answer all the same.</summary>
    Excess,
}

/// <summary>A hello whose ticket was good.</summary>
internal sealed record Greeting(Identity.Login Login, Hello Hello)
{
    public PeerId Peer => Login.Player;
}

/// <summary>A command for the world's loop. The payload is rented; the consumer of the command returns it.</summary>
internal readonly record struct Command(
    CommandType Type,
    Connection Connection,
    Session? Session,
    Greeting? Greeting,
    Kind Kind,
    byte[] Rented,
    int Length
)
{
    /// <summary>The sequence in the message's header.</summary>
    public uint Sequence { get; init; }

    /// <summary>When the message arrived.</summary>
    public long ReceivedMs { get; init; }

    public ReadOnlySpan<byte> Payload => Rented.AsSpan(0, Length);

    public static Command Hello(Connection connection, Greeting greeting) =>
        new(CommandType.Hello, connection, null, greeting, Kind.Hello, [], 0);

    public static Command Closed(Connection connection) =>
        new(CommandType.Closed, connection, null, null, Kind.None, [], 0);

    public static Command Message(Connection connection, Session session, Kind kind, ReadOnlySpan<byte> payload)
    {
        var rented = ArrayPool<byte>.Shared.Rent(payload.Length);
        payload.CopyTo(rented);
        return new Command(CommandType.Message, connection, session, null, kind, rented, payload.Length);
    }

    public void Return()
    {
        if (Rented.Length > 0)
            ArrayPool<byte>.Shared.Return(Rented);
    }
}
