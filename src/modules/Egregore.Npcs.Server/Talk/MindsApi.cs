using System.Collections.Immutable;
using Egregore.Server;
using Egregore.Server.Access;
using Egregore.World;
using static Egregore.Npcs.NpcsModule;

namespace Egregore.Npcs.Server;

/// <summary><c>/api/npcs/minds</c>: what the NPCs of a world want, plan and remember, for operators.</summary>
internal static class MindsApi
{
    private const int NpcsMax = 100;
    private const int MemoriesMax = 8;

    public static void Map(IEndpointRouteBuilder routes) =>
        routes
            .MapGet("/api/npcs/minds", (EgregoreWorlds worlds, TimeProvider time, string? room, string? find) =>
                worlds.ReadAsync(db => Read(db, find ?? "", time.GetUtcNow().ToUnixTimeMilliseconds()), room)
            )
            .RequireApiKey(ApiRoles.Auditor);

    /// <summary>The first 100 by name of the NPCs whose name or kind contains a text.</summary>
    internal static Minds Read(Database db, string find, long nowMs)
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
                .. all.OrderByDescending(one => one.AtMs).Take(MemoriesMax).Select(one => Tell(db, one)),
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

    private static string Tell(Database db, NpcMemory memory)
    {
        var about = memory.About.IsNone ? "" : NameOf(db, memory.About);
        if (Deeds.IsDeed(memory))
        {
            var heard = Deeds.IsFirstHand(memory) ? "" : ", a rumour";
            return $"{about} {Deeds.Describe(db, memory)} ({memory.Value:+0;-0;0}{heard})";
        }
        string[] parts = [memory.Topic, about, $"{memory.Value:0.##}", memory.Text, memory.IsClaim ? "unverified" : ""];
        return string.Join(" · ", parts.Where(part => part.Length > 0));
    }

    /// <param name="Count">How many NPCs match.</param>
    /// <param name="Npcs">The first of them.</param>
    internal sealed record Minds(int Count, MindInfo[] Npcs);

    internal sealed record MindInfo(
        string Id,
        string Name,
        string Kind,
        string Goal,
        ImmutableArray<string> Plan,
        string Host,
        string Problem,
        int MemoryCount,
        string[] Memories
    );
}
