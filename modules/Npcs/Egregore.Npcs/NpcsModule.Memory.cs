using Egregore.Protocol;

namespace Egregore.Npcs;

public sealed partial class NpcsModule
{
    /// <summary>
    /// One memory of an NPC. An NPC has at most one memory for each topic and player. The rows are stored,
    /// and only the NPC's mind sees them.
    /// </summary>
    /// <param name="Id">Made of the NPC, the player and the topic.</param>
    /// <param name="Npc">The NPC.</param>
    /// <param name="Topic">1 to 64 characters. Those that begin with <c>need:</c> are the module's own.</param>
    /// <param name="About">The player that it concerns, or the default value.</param>
    /// <param name="Value">A finite number, with a meaning that the game chooses.</param>
    /// <param name="Text">At most 200 characters.</param>
    /// <param name="AtMs">The world time at which it was written.</param>
    /// <param name="UntilMs">The world time at which it is forgotten; 0: never.</param>
    /// <param name="Source">The player or NPC who told it, or the default value.</param>
    /// <param name="IsClaim">
    /// Whether it was written by a mind that may run on untrusted hosts. Reducers do not see such memories.
    /// </param>
    [Table(Private = true, Name = "NpcMemories")]
    public partial record NpcMemory(
        [Key] string Id,
        [Index] PeerId Npc,
        string Topic,
        PeerId About,
        double Value,
        string Text,
        long AtMs,
        long UntilMs,
        PeerId Source,
        bool IsClaim
    )
    {
        internal const string NeedPrefix = "need:";

        internal static string IdOf(PeerId npc, string topic, PeerId about) => $"{npc}{about}{topic}";

        /// <summary>Describes what is wrong with these fields; null if they are valid.</summary>
        internal static string? Problem(string topic, double value, string text) =>
            topic.Length is 0 or > 64 ? "A memory's topic must have 1 to 64 characters."
            : text.Length > 200 ? "A memory's text must have at most 200 characters."
            : !double.IsFinite(value) ? "A memory's value must be finite."
            : null;

        internal static long EndOf(double seconds, long nowMs) =>
            Bounds.Within(seconds, 0, 1e9, nameof(seconds)) == 0
                ? 0
                : nowMs + DeterministicMath.ToLong(Math.Ceiling(seconds * 1_000));

        internal bool IsAlive(long nowMs) => UntilMs == 0 || UntilMs > nowMs;

        internal bool IsNeed() => Topic.StartsWith(NeedPrefix, StringComparison.Ordinal);
    }

    /// <summary>
    /// The maximum number of memories per NPC, 1 to 1,000. A new one then replaces the one that was written longest
    /// ago, but a claim replaces only a claim, and <see cref="Deeds">deeds</see> go last. Default 64.
    /// </summary>
    public int MemoriesMax
    {
        get;
        init => field = Bounds.Within(value, 1, 1_000);
    } = 64;

    /// <summary>The memories that reducers may rely on.</summary>
    internal IEnumerable<NpcMemory> MemoriesOf(PeerId npc, long nowMs) =>
        NpcMemoriesByNpc(npc).Where(memory => !memory.IsClaim && memory.IsAlive(nowMs) && !memory.IsNeed());

    internal NpcMemory? FindMemory(PeerId npc, string topic, PeerId about) =>
        NpcMemories.Find(NpcMemory.IdOf(npc, topic, about));

    internal bool Forget(NpcMemory? memory) => memory is not null && NpcMemories.Delete(memory.Id);

    /// <summary>Adds or replaces a memory; one that has ended deletes it. Returns false if it is not stored.</summary>
    internal bool Store(NpcMemory memory)
    {
        if (!Npcs.Contains(memory.Npc))
            return false;
        foreach (var ended in NpcMemoriesByNpc(memory.Npc).Where(old => !old.IsAlive(memory.AtMs)).ToArray())
            Forget(ended);
        var (all, replaced) = (NpcMemoriesByNpc(memory.Npc), NpcMemories.Find(memory.Id));
        if (replaced is null && memory.IsAlive(memory.AtMs) && all.Count >= MemoriesMax)
            replaced = all.MinBy(old => (!old.IsClaim, Deeds.IsDeed(old), old.AtMs));
        if (memory.IsClaim && replaced is { IsClaim: false })
            return false;
        Forget(replaced);
        if (memory.IsAlive(memory.AtMs))
            NpcMemories.Put(memory);
        return true;
    }

    /// <summary>The server calls it as the NPC whose mind has made the note.</summary>
    [Reducer(Internal = true)]
    private void NoteAsNpc(ReducerContext ctx, string topic, PeerId about, double value, string text, long untilMs)
    {
        var (npc, nowMs) = (ctx.Sender, ctx.WorldTimeMs);
        var isClaim = FindKind(Npcs.Find(npc)?.Kind ?? "")?.Hosts == NpcHosts.Anyone;
        Store(new(NpcMemory.IdOf(npc, topic, about), npc, topic, about, value, text, nowMs, untilMs, default, isClaim));
    }
}
