using Egregore;
using Egregore.Client;
using Microsoft.Xna.Framework;

/// <summary>The players on this device. The first one has every controller that no other has taken.</summary>
internal sealed class LocalPlayers(GameClient world, Action<string> announce)
{
    private readonly Controller[] _controllers = Controller.All();
    private readonly Dictionary<Controller, LocalSeat> _seats = [];

    /// <summary>The colour by which each player finds its disc.</summary>
    public OrderedDictionary<PeerId, Color> Markers { get; } = [];

    public void Update()
    {
        foreach (var controller in _controllers)
        {
            controller.Update();
            JoinOrLeave(controller);
        }

        Markers.Clear();
        Markers[world.Self] = Palette.Marker(0);
        Control(seat: null, [.. _controllers.Except(_seats.Keys)]);
        foreach (var (controller, seat) in _seats.Where(taken => taken.Value.IsJoined))
        {
            Markers[seat.Id] = Palette.Marker(seat.Number);
            Control(seat, [controller]);
        }
    }

    private void JoinOrLeave(Controller controller)
    {
        if (!_seats.TryGetValue(controller, out var seat))
        {
            if (controller.Pressed.HasFlag(Actions.Join))
                _seats[controller] = AddSeat();
        }
        else if (seat.Refusal is { } reason)
        {
            announce(reason);
            _seats.Remove(controller);
        }
        else if (controller.Pressed.HasFlag(Actions.Leave))
        {
            seat.Leave();
            _seats.Remove(controller);
        }
    }

    private LocalSeat AddSeat()
    {
        var taken = _seats.Values.Select(seat => seat.Number);
        var number = Enumerable.Range(1, _controllers.Length).Except(taken).First();
        return world.AddSeat($"Player {number + 1}", number);
    }

    /// <summary>The first player has no seat object: it is the client itself.</summary>
    private void Control(LocalSeat? seat, Controller[] controllers)
    {
        var stick = Stick.Of(controllers.Sum(one => one.Tilt.X), controllers.Sum(one => one.Tilt.Y));
        var pad = new Football.Pad(stick, Kick: controllers.Any(one => one.Held.HasFlag(Actions.Kick)));
        if (seat is null)
            world.Move(pad);
        else
            seat.Move(pad);

        // The answer arrives in a later frame, so the loop must not wait for it.
        if (world.IsLive && controllers.Any(one => one.Pressed.HasFlag(Actions.UsePower)))
            _ = UsePowerAsync(seat);
    }

    private async Task UsePowerAsync(LocalSeat? seat)
    {
        try
        {
            await world.CallAsync(Powers.Calls.UsePower(), seat);
        }
        catch (Exception e) when (e is ReducerRejectedException or InvalidOperationException)
        {
            announce(e.Message);
        }
    }
}
