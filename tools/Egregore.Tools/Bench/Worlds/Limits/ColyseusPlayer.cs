using System.Runtime.InteropServices;

namespace Egregore.Tools.Bench.Worlds;

/// <summary>
/// A hero in the room of <c>crowd-colyseus.mjs</c>. It decodes no state: it computes its own straight walk, and the
/// server strikes for it.
/// </summary>
internal sealed class ColyseusPlayer : LightPlayer
{
    // Colyseus' protocol.
    private const byte JoinRoom = 10;
    private const byte RoomData = 13;
    private const byte RoomState = 14;
    private const byte RoomDataBytes = 17;

    // The room's messages.
    private const byte ClickType = 0;
    private const byte DashType = 1;

    private const double TilesPerSecond = 6;

    private long _advancedMs;

    public ColyseusPlayer(LightSocket socket, Position ground, int index, Position start)
        : base(socket, ground, index) => Here = start;

    protected override void Receive(ReadOnlySpan<byte> message, long nowMs)
    {
        HasJoined |= message[0] == RoomState;
        if (message[0] == JoinRoom)
            Socket.Send([JoinRoom]);
        else if (message[0] == RoomData)
            OnAnswer(nowMs);
    }

    protected override void Advance(long nowMs)
    {
        if (IsWalking)
            Approach(TilesPerSecond * (nowMs - _advancedMs) / 1_000);
        _advancedMs = nowMs;
    }

    protected override void Click() => Send(ClickType);

    protected override void Dash()
    {
        Send(DashType);
        Approach(Orchard.Tuning.Skills.Dash.Range);
        IsWalking = false;
    }

    private void Approach(double tiles)
    {
        IsWalking = Goal.DistanceTo(Here) > tiles;
        var part = IsWalking ? tiles / Goal.DistanceTo(Here) : 1;
        Here = Position.At(double.Lerp(Here.X, Goal.X, part), double.Lerp(Here.Y, Goal.Y, part));
    }

    private void Send(byte type) => Socket.Send([RoomDataBytes, type, .. MemoryMarshal.AsBytes([Goal.XY])]);
}
