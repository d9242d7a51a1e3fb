// Toggles Siren.cs until a rollback cancels a wail: MonoSiren SERVER
using Egregore;
using static Check;

using var world = new GameClient(new JoinOptions { Server = args[0], Private = true });
var cancelledPitch = 0;
world.CancelledEvents.Wail += wail => cancelledPitch = wail.Pitch;
Until(world.Update, () => world.IsLive);
Until(Toggle, () => cancelledPitch == 440);

void Toggle()
{
    var before = world.Tables.Alarms.Count;
    world.Calls.Toggle(440);
    Until(world.Update, () => world.Tables.Alarms.Count != before);
}
