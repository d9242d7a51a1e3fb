namespace Egregore.Server.Tests.Support;

/// <summary>Each player holds a card that no other player may see.</summary>
internal sealed partial class HandGame : Game
{
    [Table]
    public partial record Hand([Key, Owner] PeerId Player, string Card);

    [Reducer]
    private void Hold(ReducerContext ctx, string card) => Hands.Put(new(ctx.Sender, card));
}
