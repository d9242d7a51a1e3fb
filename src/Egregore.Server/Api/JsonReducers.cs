using Egregore.World;

namespace Egregore.Server.Api;

/// <summary>The game's reducers that can be called with JSON. They are collected at their first use.</summary>
internal sealed class JsonReducers(WorldDefinition game)
{
    private readonly Lazy<JsonReducer[]> _all = new(() => [.. JsonReducer.Of(game)]);

    public IReadOnlyList<JsonReducer> All => _all.Value;
}
