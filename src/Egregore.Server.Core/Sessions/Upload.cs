using System.Buffers;
using Egregore.Protocol;
using Egregore.Server.Core.Routing;

namespace Egregore.Server.Core.Sessions;

/// <summary>The arguments of one large call, as far as they have arrived.</summary>
/// <remarks>
/// An input waits behind the pieces on its line. So, as in LEDBAT (RFC 6817), pieces grow while they arrive as promptly
/// as the fastest one did, and shrink when they queue.
/// </remarks>
/// <param name="session">The id of its session.</param>
/// <param name="call">The call as it was announced.</param>
/// <param name="queuingMsMax">A piece that takes this much longer than the fastest is late.</param>
/// <param name="beganMs">The server's clock.</param>
internal sealed class Upload(ulong session, CallRequest call, int queuingMsMax, long beganMs)
{
    private const int PieceBytesMin = 256;
    private const int AskedMax = 64;

    // Fewer late pieces in a row are jitter.
    private const int LateMax = 4;
    private const int BusyAfter = 24;

    // It grows with the pieces, so that an announcement alone takes no memory.
    private readonly ArrayBufferWriter<byte> _arguments = new();
    private readonly Queue<(int Bytes, long AtMs)> _asked = new();
    private int _askedEnd;
    private int _pieceBytes;
    private int _late;
    private long? _baseDelayMs;

    public ulong Session => session;

    public uint Request => call.Request;

    /// <summary>The connection on which the call was last announced.</summary>
    public Connection? Connection { get; private set; }

    public long AskedMs { get; private set; }

    public long ProgressMs { get; private set; } = beganMs;

    public bool IsComplete => _arguments.WrittenCount == call.Size;

    public CallRequest ToCall() => call with { Arguments = _arguments.WrittenMemory, Size = 0 };

    /// <summary>Continues after the bytes that have arrived.</summary>
    public void Resume(Connection connection)
    {
        _asked.Clear();
        Connection = connection;
        _askedEnd = _arguments.WrittenCount;
        _pieceBytes = PieceBytesMin;
        _baseDelayMs = null;
    }

    /// <summary>The next piece to ask for; null if the line or the budget has no room for one.</summary>
    public Piece? Ask(ref TokenBucket budget, long nowMs)
    {
        var isPrompt = !_asked.TryPeek(out var oldest) || nowMs - oldest.AtMs <= _baseDelayMs + queuingMsMax;
        var bytes = (int)Math.Min(call.Size - _askedEnd, Math.Clamp(budget.Refill(nowMs), PieceBytesMin, _pieceBytes));
        // Pieces that stay late while they shrink wait for a busy device, not for its line.
        var mustWait = !isPrompt && _late < BusyAfter;
        if (mustWait || _asked.Count == AskedMax || bytes == 0 || !budget.TryTake(bytes, nowMs))
            return null;
        _asked.Enqueue((bytes, nowMs));
        (_askedEnd, AskedMs) = (_askedEnd + bytes, nowMs);
        return new Piece
        {
            Request = Request,
            Start = _askedEnd - bytes,
            End = _askedEnd,
        };
    }

    /// <summary>Returns false unless it is exactly the next piece that was asked for.</summary>
    public bool TryAdd(PieceView piece, long arrivedMs)
    {
        if (
            !_asked.TryPeek(out var asked)
            || piece.Start != _arguments.WrittenCount
            || piece.Bytes.Length != asked.Bytes
        )
        {
            return false;
        }

        _asked.Dequeue();
        _arguments.Write(piece.Bytes);
        ProgressMs = arrivedMs;

        var delayMs = arrivedMs - asked.AtMs;
        _baseDelayMs = Math.Min(_baseDelayMs ?? delayMs, delayMs);
        _late = delayMs - _baseDelayMs > queuingMsMax ? _late + 1 : 0;
        if (_late == 0)
            _pieceBytes = Math.Clamp(asked.Bytes * 5 / 4, _pieceBytes, ProtocolLimits.PieceBytesMax);
        else if (_late % LateMax == 0)
            _pieceBytes = Math.Clamp(asked.Bytes * 2 / 3, PieceBytesMin, _pieceBytes);
        return true;
    }
}
