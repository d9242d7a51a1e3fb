using System.Runtime.InteropServices.JavaScript;

namespace Egregore.Browser.Interop;

/// <summary>web/src/edge/socket.ts: the one WebSocket of a session.</summary>
public static partial class Socket
{
    public const byte Message = 0;
    public const byte Opened = 1;
    public const byte Closed = 2;

    /// <summary>
    /// A close code of so much and a <see cref="Wire.RefusalCode"/>: the server answered, but gave no socket.
    /// </summary>
    public const int Refused = 4100;

    /// <summary>Opens a connection, closing an earlier one; gives its number, which its records carry.</summary>
    [JSImport("socketOpen", Edge.Module)]
    public static partial int Open(string url);

    /// <summary>Opens a connection that <see cref="Open"/> will probably ask for soon.</summary>
    [JSImport("socketPrepare", Edge.Module)]
    public static partial void Prepare(string url);

    /// <summary>False when the socket is not open or too much waits.</summary>
    [JSImport("socketSend", Edge.Module)]
    public static partial bool Send([JSMarshalAs<JSType.MemoryView>] Span<byte> message);

    [JSImport("socketClose", Edge.Module)]
    public static partial void Close();

    /// <summary>See <see cref="RecordReader"/>.</summary>
    [JSImport("socketDrain", Edge.Module)]
    public static partial int Drain([JSMarshalAs<JSType.MemoryView>] Span<byte> destination);
}
