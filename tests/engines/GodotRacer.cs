// Runs in Scramble with the Godot addon's session: GodotRacer SERVER. The client prints any desync.
using System;
using Egregore;
using Egregore.Physics;
using static Check;

const int Ticks = 120;

using var ada = new WorldSession(args[0], new() { Name = "Ada", Room = "blue" });
ada.Ended += reason =>
{
    Console.WriteLine(reason);
    Environment.Exit(1);
};
Until(ada.Update, () => ada.Client is not null);

var (world, start) = (ada.Client, ada.Client.Me.X);
world.Move(new CharacterInput(127, 0));
Until(ada.Update, () => Math.Abs(world.Me.X - start) > 1);
var replica = world.ClientCore.Rollback.Replica;
var end = replica.Tick + Ticks;
Until(ada.Update, () => replica.ConfirmedTick > end);
