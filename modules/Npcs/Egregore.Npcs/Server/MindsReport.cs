using System.Collections.Immutable;
using Egregore.Modules;
using Egregore.World;
using static Egregore.Npcs.NpcsModule;

namespace Egregore.Npcs;

/// <summary>One NPC, as <see cref="NpcStatus"/> describes it, with its newest eight memories as text.</summary>
public sealed record MindInfo(
    string Id,
    string Name,
    string Kind,
    string Goal,
    ImmutableArray<string> Plan,
    string Host,
    string Problem,
    int MemoryCount,
    IReadOnlyList<string> Memories
);

/// <summary>The goals, plans and memories of a world's NPCs, for operators.</summary>
/// <param name="Count">How many NPCs match.</param>
/// <param name="Npcs">The first 100 of them by name.</param>
public sealed record MindsReport(int Count, IReadOnlyList<MindInfo> Npcs)
{
    private const int NpcsMax = 100;
    private const int MemoriesMax = 8;

    /// <summary>Reports the NPCs whose name or kind contains a text.</summary>
    public static MindsReport Read(Database db, string find, long nowMs)
    {
        // A server can have the module although its game does not list it.
        if (db.Find("npc_memories") is null)
            return new(0, []);
        var (statuses, memories) = (db.Table<NpcStatus, PeerId>(), db.Table<NpcMemory, string>());
        var found = db.Rows<Npc>().Where(npc => Matches(npc.Name) || Matches(npc.Kind)).ToArray();
        return new(found.Length, [.. found.OrderBy(npc => npc.Name, StringComparer.Ordinal).Take(NpcsMax).Select(Of)]);

        bool Matches(string text) => text.Contains(find, StringComparison.OrdinalIgnoreCase);

        MindInfo Of(Npc npc)
        {
            var status = statuses.Find(npc.Id) ?? new(npc.Id, "", [], "", "");
            var all = memories.Where("npc", npc.Id).Where(one => one.IsAlive(nowMs) && !one.IsNeed()).ToArray();
            string[] newest =
            [
                .. all.OrderByDescending(one => one.AtMs).Take(MemoriesMax).Select(one => Describe(db, one)),
            ];
            return new(
                $"{npc.Id}",
                npc.Name,
                npc.Kind,
                status.Goal,
                status.Plan,
                status.Host,
                status.Problem,
                all.Length,
                newest
            );
        }
    }

    private static string Describe(Database db, NpcMemory memory)
    {
        var about = memory.About.IsNone ? "" : BotRules.NameOf(db, memory.About);
        if (Deeds.IsDeed(memory))
        {
            var rumourSuffix = Deeds.IsFirstHand(memory) ? "" : ", a rumour";
            return $"{about} {Deeds.Describe(db, memory)} ({memory.Value:+0;-0;0}{rumourSuffix})";
        }
        string[] parts = [memory.Topic, about, $"{memory.Value:0.##}", memory.Text, memory.IsClaim ? "unverified" : ""];
        return string.Join(" · ", parts.Where(part => part.Length > 0));
    }
}
