using System.Buffers;
using Egregore.Protocol;
using Egregore.Server.Core.Sessions;

namespace Egregore.Server.Core.Routing;

internal enum CommandType : byte
{
    /// <summary>A connection has sent its hello, which opens or resumes its session.</summary>
    Hello,

    /// <summary>A connection ended.</summary>
    Closed,

    /// <summary>A message of <see cref="Command.Kind"/> for the server.</summary>
    Message,

    /// <summary>A player's inputs.</summary>
    Inputs,

    /// <summary>A reducer call above the session's rate limit. Its sender still needs an answer.</summary>
    Excess,
}

/// <summary>A hello with a valid ticket.</summary>
internal sealed record VerifiedHello(Identity.Login Login, Hello Hello)
{
    public PeerId Peer => Login.Player;
}

/// <summary>A command for the world's loop. The payload is rented; the consumer of the command returns it.</summary>
internal readonly record struct Command(
    CommandType Type,
    Connection Connection,
    Session? Session,
    VerifiedHello? VerifiedHello,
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

    public static Command Hello(Connection connection, VerifiedHello greeting) =>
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
