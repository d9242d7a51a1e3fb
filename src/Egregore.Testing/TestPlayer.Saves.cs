using Egregore.Internal;
using Egregore.Protocol;
using Egregore.Server.Core.Sessions;
using Egregore.World;

namespace Egregore.Testing;

// Save slots.
public sealed partial class TestPlayer
{
    /// <summary>The player's used save slots, in order.</summary>
    /// <exception cref="InvalidOperationException">The server is down.</exception>
    public IReadOnlyList<SavedRoom> Saves => [.. Slots().Select(SavedRoom.Of)];

    /// <summary>
    /// Starts a private room from one of the player's slots, leaves its current room, and joins the new one. Returns
    /// the same player with its new client. Others join by its <c>Room</c>.
    /// </summary>
    /// <exception cref="ReducerRejectedException">The game's <c>OnLoad</c> has rejected it.</exception>
    /// <exception cref="SchemaRefusedException">This version of the game cannot read the save.</exception>
    /// <exception cref="InvalidOperationException">
    /// The slot is empty, <c>OnLoad</c> threw, or the server is down.
    /// </exception>
    public TestPlayer Load(int slot)
    {
        var room = BeginLoad(slot, out var loading);
        loading.Wait();
        Leave();
        return _world.Add(Name, room, Network, Client.Key).WaitUntilJoined();
    }

    /// <summary>Starts a room from a slot without advancing time, and returns the room's name.</summary>
    internal string BeginLoad(int slot, out TestCall loading)
    {
        var save = Slots().FirstOrDefault(one => one.Slot == slot)
            ?? throw new InvalidOperationException($"Save slot {slot} is empty.");
        var image = SaveImage.Open(
            save,
            WorldDefinition.Of(_world.NewGame(), new WorldOptions { Seed = _world.Options.Server.Seed })
        );
        var room = _world.Server!.NewName(Egregore.Server.Core.RoomSetup.PrivatePrefix);
        var order = image.WriteTo(_world.Journal(room), Client.Key.Peer, _world.NowMs);
        var pending = loading = new TestCall(_world, new ReducerCall("OnLoad", default));
        _world.World(room).Parts.Orders.Execute(order, answer => pending.Settle((RefusalCode)answer.Code, answer.Text));
        return room;
    }

    private IEnumerable<SaveFile> Slots() =>
        SaveImage.SlotsOf(Id, (_world.Server ?? throw new InvalidOperationException("The server is down.")).Shared);
}
