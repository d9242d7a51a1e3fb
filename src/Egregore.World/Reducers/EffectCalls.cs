using Egregore.Protocol;

namespace Egregore.World;

/// <summary>
/// An effect is stored as a scheduled call until it completes. Like any scheduled call, it is durable, moves with
/// its zone, and wakes its room.
/// </summary>
internal static class EffectCalls
{
    public const string Reducer = "$effect";

    /// <summary>The effect that a scheduled call holds; null for an ordinary call.</summary>
    public static PendingEffect? Read(ScheduledCall call) =>
        call.Reducer == Reducer && PendingEffect.TryRead(call.Arguments.Span, out var effect) == VerifyError.None
            ? effect
            : null;

    /// <summary>The call as the game made it: for an effect, its own name and arguments.</summary>
    public static ScheduledCall Unwrap(ScheduledCall call) =>
        Read(call) is { } effect ? call with { Reducer = effect.Effect, Arguments = effect.Arguments } : call;
}
