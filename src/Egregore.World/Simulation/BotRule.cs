namespace Egregore.World;

/// <summary>Writes a seat's input for one tick. Returns false if it has none.</summary>
internal delegate bool BotFunction(ReducerContext ctx, PeerId seat, Span<byte> input);

/// <summary>A game's <c>[Bot]</c> method, and the hooks that run for its bots.</summary>
internal sealed class BotRule(BotFunction think, Type inputType)
{
    public BotFunction Think => think;

    public Type InputType => inputType;

    public Action<ReducerContext>? OnJoin { get; set; }

    public Action<ReducerContext>? OnLeave { get; set; }
}
