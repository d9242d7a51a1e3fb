using Egregore;

namespace VoxelArena;

/// <summary>Tells pages what has happened, for their sounds and messages.</summary>
public sealed partial class Cues : GameSystem
{
    public const int CueBlocks = 32;

    /// <summary>The kind of event that a cue reports.</summary>
    public enum CueKind
    {
        Bought,
        Paid,
        Progress,
        Struck,
        Slain,
        Hurt,
        Fainted,
        Ate,
        Alarm,
        Arrested,
        Dusk,
        Dawn,
        Stolen,
        Hammer,
        Blast,
    }

    /// <summary>An event for which the page plays a sound.</summary>
    /// <param name="Kind">What has happened.</param>
    /// <param name="At">Where it has happened.</param>
    /// <param name="Who">The player or NPC that it has happened to, if any.</param>
    /// <param name="Text">A sentence to show; may be empty.</param>
    [Event]
    public partial record Cue(CueKind Kind, Position At, PeerId Who, string Text);

    /// <summary>Emits a sound cue for everyone near a player or an NPC.</summary>
    public static void EmitSound(ReducerContext ctx, CueKind kind, PeerId source)
    {
        if (ctx.PositionOf(source) is { } at)
            ctx.Emit(new Cue(kind, at, source, ""), at, CueBlocks);
    }

    public static void Notify(ReducerContext ctx, PeerId player, CueKind kind, string text)
    {
        if (ctx.PositionOf(player) is { } at)
            ctx.Emit(new Cue(kind, at, player, text), to: player);
    }
}
