using static Egregore.Npcs.NpcsModule;

namespace Egregore.Npcs;

/// <summary>Reducer methods for NPCs. In a prediction, the methods that write do nothing.</summary>
/// <remarks>
/// Each throws an <see cref="InvalidOperationException"/> if the game lacks <see cref="NpcsModule"/>.
/// </remarks>
public static class NpcRules
{
    /// <summary>
    /// Creates an NPC. It enters the world right after this transaction, and <c>OnJoin</c> then runs for it; a
    /// rejection there removes it. It lives until <see cref="Despawn"/>, even across restarts.
    /// </summary>
    /// <typeparam name="TKind">One of the module's kinds.</typeparam>
    /// <param name="ctx">The reducer's context.</param>
    /// <param name="name">The name that players see, cleaned like a player's. Default: the kind's name.</param>
    /// <param name="at">Its position and its home. Default: where the motion spawns a player.</param>
    /// <returns>Its id as a player; the default value in a prediction.</returns>
    /// <exception cref="ReducerRejectedException">The world has <see cref="NpcsModule.NpcsMax"/> NPCs.</exception>
    /// <exception cref="ArgumentException">The module does not have the kind.</exception>
    public static PeerId Spawn<TKind>(this ReducerContext ctx, string? name = null, Position? at = null)
        where TKind : NpcKind =>
        ctx.Spawn(Of(ctx).Kinds.OfType<TKind>().FirstOrDefault()?.Name ?? typeof(TKind).Name, name, at);

    /// <summary>The same for a kind's <see cref="NpcKind.Name"/>.</summary>
    /// <inheritdoc cref="Spawn{TKind}" path="/exception"/>
    public static PeerId Spawn(this ReducerContext ctx, string kind, string? name = null, Position? at = null)
    {
        var found = Of(ctx).FindKind(kind)
            ?? throw new ArgumentException($"There is no NPC kind named {kind}: pass it to new NpcsModule(…).");
        return ctx.IsPrediction ? default : Of(ctx).Spawn(ctx, found, name, at);
    }

    /// <summary>
    /// Removes an NPC and its memories right after this transaction. <c>OnLeave</c> then runs for it. Returns false if
    /// there is no such NPC, or if it is leaving already.
    /// </summary>
    public static bool Despawn(this ReducerContext ctx, PeerId npc) =>
        !ctx.IsPrediction && Of(ctx).Change(npc, record => record with { IsLeaving = true });

    /// <summary>Whether a player is an NPC, from <see cref="Spawn{TKind}"/> to the end of its <c>OnLeave</c>.</summary>
    public static bool IsNpc(this ReducerContext ctx, PeerId player) => ctx.FindNpc(player) is not null;

    /// <summary>An NPC's kind and name; null for any other id.</summary>
    public static Npc? FindNpc(this ReducerContext ctx, PeerId player) => Of(ctx).Find(player);

    /// <summary>
    /// Makes an NPC stand still and stop thinking for 0 to 1,000,000,000 seconds, as for a dialog. It replaces an
    /// earlier pause, so 0 ends one. Returns false if there is no such NPC.
    /// </summary>
    public static bool Pause(this ReducerContext ctx, PeerId npc, double seconds)
    {
        var untilMs = NpcMemory.EndOf(seconds, ctx.WorldTimeMs);
        return !ctx.IsPrediction && Of(ctx).Change(npc, record => record with { PausedUntilMs = untilMs });
    }

    /// <summary>
    /// Counts something that the caller gives away against its <see cref="NpcKind.GiftsPerHourMax"/>. It does nothing
    /// unless the caller is an NPC that may run on untrusted hosts, so any reducer can call it.
    /// </summary>
    /// <param name="ctx">The reducer's context.</param>
    /// <param name="value">0 or more, in a unit that the game chooses, such as gold.</param>
    /// <exception cref="ReducerRejectedException">The NPC's allowance does not cover it.</exception>
    public static void ChargeGift(this ReducerContext ctx, double value)
    {
        if (Bounds.Within(value, 0, double.MaxValue, nameof(value)) > 0 && !ctx.IsPrediction)
            Of(ctx).ChargeGift(ctx, value);
    }

    /// <summary>Gives an NPC a memory, in place of the one with the same topic and player.</summary>
    /// <param name="ctx">The reducer's context.</param>
    /// <param name="npc">The NPC.</param>
    /// <param name="topic">1 to 64 characters, such as <c>robbed</c>.</param>
    /// <param name="about">The player that it concerns. Default: none.</param>
    /// <param name="value">A finite number.</param>
    /// <param name="text">At most 200 characters.</param>
    /// <param name="seconds">How long the NPC remembers it. Default 0: for ever.</param>
    /// <param name="source">The player or NPC who told it. Default: none.</param>
    /// <returns>False if there is no such NPC.</returns>
    /// <exception cref="ArgumentException">An argument is out of range.</exception>
    public static bool Remember(
        this ReducerContext ctx,
        PeerId npc,
        string topic,
        PeerId about = default,
        double value = 1,
        string text = "",
        double seconds = 0,
        PeerId source = default
    )
    {
        if (NpcMemory.Problem(topic, value, text) is { } problem)
            throw new ArgumentException(problem);
        var (id, nowMs) = (NpcMemory.IdOf(npc, topic, about), ctx.WorldTimeMs);
        return !ctx.IsPrediction
            && Of(ctx)
                .Store(new(id, npc, topic, about, value, text, nowMs, NpcMemory.EndOf(seconds, nowMs), source, false));
    }

    /// <summary>
    /// One memory of an NPC; null if it has none, or only a <see cref="NpcMemory.IsClaim">claim</see>.
    /// </summary>
    public static NpcMemory? Recall(this ReducerContext ctx, PeerId npc, string topic, PeerId about = default) =>
        Of(ctx).FindMemory(npc, topic, about) is { IsClaim: false } memory && memory.IsAlive(ctx.WorldTimeMs)
            ? memory
            : null;

    /// <summary>An NPC's memories, without claims, ordered by player and topic.</summary>
    public static IEnumerable<NpcMemory> MemoriesOf(this ReducerContext ctx, PeerId npc) =>
        Of(ctx).MemoriesOf(npc, ctx.WorldTimeMs);

    /// <summary>Deletes a memory. Returns false if there is none.</summary>
    public static bool Forget(this ReducerContext ctx, PeerId npc, string topic, PeerId about = default) =>
        !ctx.IsPrediction && Of(ctx).Forget(Of(ctx).FindMemory(npc, topic, about));
}
