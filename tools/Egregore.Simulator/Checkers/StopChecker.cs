using Egregore.Client.Core;
using Egregore.Simulator.Devices;

namespace Egregore.Simulator.Checkers;

/// <summary>Checks what a planned stop keeps besides durable rows: sessions, positions and non-durable rows.</summary>
internal sealed class StopChecker
{
    private const double PositionErrorMax = 0.5;
    private const int WaitSecondsMax = 60;

    private readonly Stage _stage;
    private readonly ServerRows _server;
    private readonly (HonestDevice Device, ulong Session, Position? At)[] _players;
    private readonly HashSet<(string, long)> _sheep;

    /// <summary>Notes the state. Call it only while there are no faults, and players hold no keys.</summary>
    public StopChecker(Stage stage, ServerRows server)
    {
        _stage = stage;
        _server = server;
        FinishCalls();
        if (stage.Features.Has(Features.ClickToMove))
            FinishWalks();
        _players =
        [
            .. from device in stage.HonestDevices
            where device.IsPlaying && !IsAwaitedElsewhere(device)
            select (device, device.Player!.ClientCore.Session, PositionOf(device)),
        ];
        _sheep = Sheep();
    }

    public Failure? Check()
    {
        foreach (var (device, session, at) in _players.Where(player => player.Device.IsIn))
        {
            if (!device.IsPlaying || device.Player!.ClientCore.Session != session)
                return new(Property.Durability, "a planned stop has ended a session", device.Name);
            var now = PositionOf(device);
            if (at is { } before && !(now?.DistanceTo(before) <= PositionErrorMax))
                return new(Property.Durability, "a planned stop has moved a player", $"{device.Name}: {at}, {now}");
        }

        // A room without players may have ended meanwhile.
        var lost = _sheep.Except(Sheep()).Where(one => _players.Any(player => player.Device.WorldName == one.Item1));
        return lost.Any() ? new(Property.Durability, "a planned stop has lost rows", string.Join(", ", lost)) : null;
    }

    /// <summary>Whether another device of its player still tries to join its room, and so will replace it.</summary>
    private bool IsAwaitedElsewhere(HonestDevice device) =>
        _stage.HonestDevices.Any(other =>
            other.Id == device.Id
            && other.Room == device.Room
            && other.Player is { IsConnected: false, Client.HasEnded: false } player
            && player.ClientCore.ConnectionState != ConnectionState.Refused
        );

    /// <summary>A player who has waited for a seat until now still has calls to make, which may move anybody.</summary>
    private void FinishCalls()
    {
        for (var seconds = 0; seconds < WaitSecondsMax && _stage.HonestDevices.Any(HasCalls); seconds++)
            _stage.World.Advance(seconds: 1);

        static bool HasCalls(HonestDevice device) =>
            device.IsPlaying && device.Player!.ClientCore.Cache.PendingCount > 0;
    }

    /// <summary>A player walks on to where it has clicked, which may be across the map.</summary>
    private void FinishWalks()
    {
        for (var seconds = 0; seconds < WaitSecondsMax; seconds++)
        {
            var before = Positions();
            _stage.World.Advance(seconds: 1);
            if (before.SequenceEqual(Positions()))
                return;
        }

        Position?[] Positions() => [.. _stage.HonestDevices.Where(device => device.IsPlaying).Select(PositionOf)];
    }

    private Position? PositionOf(HonestDevice device) =>
        _stage.Features.Has(Features.Motion) ? _stage.World.PositionOf(device.Id, device.WorldName) : null;

    private HashSet<(string, long)> Sheep() =>
        [.. _server.Living<Flocks.Sheep>().Select(one => (one.World, one.Row.Id))];
}
