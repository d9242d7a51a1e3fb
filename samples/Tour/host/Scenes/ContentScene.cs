using Egregore.Content;
using Egregore.Protocol;

namespace Tour.Host;

/// <summary>Cuts the server off, and forges an item. Both peers run in the browser.</summary>
internal sealed class ContentScene(Relay relay, string room) : IScene
{
    public async Task RunAsync(Func<object, Task> report, CancellationToken cancel)
    {
        // A sword of the highest level, which claims the level of the page's drafts.
        var recipe = new Recipe(AssetDataType.Item, Seed: 1)
        {
            Level = 20,
            Wanted = ["item:sword", "rarity:legendary"],
        };
        var forged = ContentGenerator.Make(recipe) with { Level = 5 };
        await report(new { room, Overpowered = forged.ToArray() });
        await Task.Delay(Timeout.Infinite, cancel);
    }

    public bool Press(string button, int value)
    {
        if (button != "cut")
            return false;
        relay.IsCut = value != 0;
        return true;
    }
}
