// Copies the chests of tests/games/Hoard to another shelf: SERVER
using System.Linq;
using System.Threading.Tasks;
using Egregore.Games;

internal static partial class Journey
{
    private const int Chests = 12;

    public static async Task RunAsync(string[] args)
    {
        await JoinAsync(args[0], room: "");
        var chests = World.Table<Hoard.Chest, (string, int)>();
        await UntilAsync(() => chests.Count == Chests);
        foreach (var chest in chests.Rows.ToArray())
            await World.CallAsync(Hoard.Calls.Put(chest with { Shelf = "copy" }));
        That(World.Query<Hoard.Spell>("Lookup", "mend") is Hoard.Heal { Amount: 3 });
    }
}
