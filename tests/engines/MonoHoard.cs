// Copies the chests of tests/games/Hoard to another shelf, with the Unity package: MonoHoard SERVER
using Egregore;
using Egregore.Games;
using static Check;

using var world = new GameClient(new JoinOptions { Server = args[0] });
Until(world.Update, () => world.Tables.Chests.Count == 12);
for (var slot = 0; slot < 12; slot++)
{
    var chest = world.Tables.Chests.Find(new Hoard.ChestKey("top", slot)).Value;
    chest.Shelf = "copy";
    var call = world.Calls.Put(chest);
    Until(world.Update, () => call.IsCompleted);
}
That(world.Queries.Lookup("mend") is Hoard.Heal { Amount: 3 });
