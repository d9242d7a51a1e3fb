using System.Runtime.InteropServices;

namespace Egregore.Tools.Bench.Load;

/// <summary>A hero in the room of <c>crowd-colyseus.mjs</c>. It decodes nothing. The server strikes for it.</summary>
internal sealed class ColyseusPlayer(LightSocket socket, Hunter hunter) : LightClient(socket)
{
    // Colyseus' protocol.
    private const byte JoinRoom = 10;
    private const byte RoomData = 13;
    private const byte RoomState = 14;
    private const byte RoomDataBytes = 17;

    // The room's messages.
    private const byte ClickType = 0;
    private const byte DashType = 1;

    private bool _hasJoined;

    public override bool IsReady => _hasJoined;

    public override void Frame(long nowMs)
    {
        if (!Socket.IsOpen)
            return;
        // The server's first message may have come with its response to the handshake.
        if (!_hasJoined)
            Read(handle: 0, nowMs);
        var hunt = _hasJoined && hunter.IsDue(nowMs) ? hunter.Decide(prey: null, nowMs) : Hunt.Nothing;
        if (hunt == Hunt.Nothing)
            return;
        var type = hunt == Hunt.Dash ? DashType : ClickType;
        Socket.Send([RoomDataBytes, type, .. MemoryMarshal.AsBytes([hunter.Goal.XY])]);
        Socket.Flush();
    }

    protected override void Receive(ReadOnlySpan<byte> message, long nowMs)
    {
        _hasJoined |= message[0] == RoomState;
        if (message[0] == JoinRoom)
            Socket.Send([JoinRoom]);
        if (message[0] != RoomData)
            return;
        Answers++;
        ServedMs = nowMs;
    }
}
