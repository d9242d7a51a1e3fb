using System.Runtime.InteropServices.JavaScript;
using System.Runtime.Versioning;

namespace Egregore.Browser.Interop;

/// <summary>web/src/interop/rtc.ts: direct links, each named by an index while it lives.</summary>
[SupportedOSPlatform("browser")]
internal static partial class Rtc
{
    /// <summary>
    /// Sets the ICE servers for new links, separated by line feeds, and the login for the TURN servers among them. A
    /// STUN port other than 0 adds the host of the WebSocket. Relay-only mode cannot be turned off again.
    /// </summary>
    [JSImport("rtcConfigure", JsImports.Module)]
    public static partial void Configure(
        string urls,
        string turnUsername,
        string turnPassword,
        int stunPort,
        bool relayOnly
    );

    /// <summary>
    /// Starts a connection, and returns the link's index; -1 if there are too many links or no WebRTC.
    /// </summary>
    [JSImport("rtcOffer", JsImports.Module)]
    public static partial int Offer(string peer, double connection);

    /// <summary>Applies a description or a candidate, and returns the link's index; -1 if it was ignored.</summary>
    [JSImport("rtcSignal", JsImports.Module)]
    public static partial int Signal(string peer, double connection, int type, string data, string mid);

    /// <summary>Sends records, each with a link and a channel, as <see cref="RecordWriter"/> packs them.</summary>
    [JSImport("rtcSend", JsImports.Module)]
    public static partial void Send([JSMarshalAs<JSType.MemoryView>] Span<byte> packed);

    [JSImport("rtcClose", JsImports.Module)]
    public static partial void Close(int index);

    /// <summary>See <see cref="RecordReader"/>.</summary>
    [JSImport("rtcDrain", JsImports.Module)]
    public static partial int Drain([JSMarshalAs<JSType.MemoryView>] Span<byte> destination);
}
