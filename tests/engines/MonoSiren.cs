// Toggles Siren.cs until a rollback cancels a wail: MonoSiren SERVER
using Egregore;
using static Check;

using var world = new GameClient(new JoinOptions { Server = args[0], Private = true });
var cancelledPitch = 0;
world.CancelledEvents.Wail += wail => cancelledPitch = wail.Pitch;
Until(world.Update, () => world.IsLive);
var pitch = 440;
Until(Sound, () => cancelledPitch >= 440);

// An equal wail in the next ticks would count as the undone one, so each sound has its own pitch.
void Sound()
{
    Toggle();
    Toggle();
    pitch++;
}

void Toggle()
{
    var before = world.Tables.Alarms.Count;
    world.Calls.Toggle(pitch);
    Until(world.Update, () => world.Tables.Alarms.Count != before);
}
