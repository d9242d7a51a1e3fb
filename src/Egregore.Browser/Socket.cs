using System.Runtime.InteropServices.JavaScript;
using Egregore.Browser.Interop;

namespace Egregore.Browser;

/// <summary>web/src/runtime/core.ts: the page's connection to the server.</summary>
internal static partial class Socket
{
    public const byte Message = 0;

    /// <summary>The record's body is the ticket, in UTF-8.</summary>
    public const byte Opened = 1;
    public const byte Closed = 2;

    /// <summary>Drops the message if the socket is not open or its send buffer is full.</summary>
    [JSImport("socketSend", JsImports.Module)]
    public static partial void Send([JSMarshalAs<JSType.MemoryView>] Span<byte> message);

    /// <summary>See <see cref="RecordReader"/>.</summary>
    [JSImport("socketDrain", JsImports.Module)]
    public static partial int Drain([JSMarshalAs<JSType.MemoryView>] Span<byte> destination);
}
