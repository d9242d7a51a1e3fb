using System.Collections.Immutable;
using Egregore.Internal;
using Egregore.Modules;
using Egregore.Protocol;
using Egregore.World;

namespace Egregore.Npcs;

/// <summary>
/// NPCs: computer players that move by the game's motion, call its reducers, and see only what a player would. Reducers
/// create them with <see cref="NpcRules.Spawn{TKind}"/>.
/// </summary>
/// <remarks>In a game with zones, an NPC stays in the zone that has spawned it.</remarks>
[ServerModule("Egregore.Npcs.Server.NpcsServer, Egregore.Npcs.Server")]
[RemovedTable("NpcVolunteers")]
public sealed partial class NpcsModule : Module
{
    private const double HourMs = 3_600_000;

    /// <param name="kinds">The game's kinds of NPC, each with its own name.</param>
    /// <exception cref="ArgumentException">Two kinds have one name, or a kind is incomplete.</exception>
    public NpcsModule(params NpcKind[] kinds)
    {
        Kinds = [.. kinds];
        foreach (var kind in Kinds)
        {
            kind.Validate();
            if (FindKind(kind.Name) != kind)
                throw new ArgumentException($"Two kinds of NPC are named {kind.Name}: override Name in one of them.");
        }
    }

    /// <summary>An NPC. The players who see it receive its row.</summary>
    /// <param name="Id">Its id as a player.</param>
    /// <param name="Kind">The <see cref="NpcKind.Name"/> of its kind.</param>
    /// <param name="Name">The name that players see.</param>
    [Table]
    public partial record Npc([Key, Nearby] PeerId Id, string Kind, string Name);

    /// <summary>What an NPC is doing now. The rows stay on the server, and are not stored.</summary>
    /// <param name="Id">The NPC.</param>
    /// <param name="Goal">The name of its goal; empty if it has none.</param>
    /// <param name="Plan">The names of the actions that are left. The first one is running.</param>
    /// <param name="Host">Where its mind runs: <c>server</c>, <c>player ID</c> or <c>cloud worker</c>.</param>
    /// <param name="Problem">Why a goal has failed in the last ten seconds; otherwise empty.</param>
    [Table(Private = true, Durable = false)]
    public partial record NpcStatus(
        [Key] PeerId Id,
        string Goal,
        ImmutableArray<string> Plan,
        string Host,
        string Problem
    );

    /// <summary>
    /// An NPC's stored state. <c>GiftsDueMs</c> is the time at which its allowance is full again. <c>State</c> is its
    /// motion state, which is used only while the motion has that <c>Layout</c>.
    /// </summary>
    [Table(Private = true)]
    internal partial record NpcRecord(
        [Key] PeerId Id,
        Position? Home,
        Position? At,
        long SpawnedMs,
        bool HasJoined = false,
        bool IsLeaving = false,
        long PausedUntilMs = 0,
        double GiftsDueMs = 0,
        ReadOnlyMemory<byte> State = default,
        uint Layout = 0
    );

    /// <summary>The maximum number of NPCs in one world or room, 1 to 20,000. Default 1,024.</summary>
    public int NpcsMax
    {
        get;
        init => field = Bounds.Within(value, 1, 20_000);
    } = 1_024;

    /// <summary>
    /// The time that helpers have for a thought before the server runs it, 300 to 10,000 milliseconds. Default 1,000.
    /// </summary>
    public int HostTimeoutMs
    {
        get;
        init => field = Bounds.Within(value, 300, 10_000);
    } = 1_000;

    /// <summary>
    /// How often the positions of NPCs that have walked are stored, and so how much walking a crash can undo. 100 to
    /// 3,600,000 milliseconds; default 10,000, as for players. In a room that a player hosts, it is at most 500.
    /// </summary>
    public int StoreEveryMs
    {
        get;
        init => field = Bounds.Within(value, 100, 3_600_000);
    } = 10_000;

    /// <inheritdoc/>
    public override int BotsMax => NpcsMax;

    /// <inheritdoc/>
    public override string? NameOf(Database db, PeerId player) => db.Table<Npc, PeerId>().Find(player)?.Name;

    internal ImmutableArray<NpcKind> Kinds { get; }

    /// <summary>Null on a client.</summary>
    internal NpcWorld? World { get; set; }

    /// <inheritdoc/>
    public override WorldModule CreateWorld(IWorldModuleContext world) => World = new NpcWorld(this, world);

    /// <inheritdoc/>
    public override bool Controls(ReducerContext ctx, PeerId player) => ctx.IsNpc(player);

    /// <inheritdoc/>
    public override ClientModule? CreateClient() =>
        Kinds.Any(kind => kind.Hosts == NpcHosts.Anyone) ? new NpcClientModule() : null;

    /// <inheritdoc/>
    public override IGameKernel CreateKernel(Func<ulong, WorldDefinition> define) => new MindKernel(define);

    /// <exception cref="InvalidOperationException">The game does not list the module.</exception>
    internal static NpcsModule Of(WorldDefinition game) =>
        game.Modules.OfType<NpcsModule>().FirstOrDefault()
        ?? throw new InvalidOperationException($"{game.Name} has no NPCs: add new NpcsModule(…) to its Modules.");

    internal static NpcsModule Of(ReducerContext ctx) => Of(ctx.Db.Definition);

    internal NpcKind? FindKind(string name) => Kinds.FirstOrDefault(kind => kind.Name == name);

    internal Npc? Find(PeerId id) => Npcs.Find(id);

    internal PeerId Spawn(ReducerContext ctx, NpcKind kind, string? name, Position? at)
    {
        if (Npcs.Count >= NpcsMax)
            throw ctx.Reject($"The world already has {NpcsMax} NPCs (NpcsMax).");
        var id = ctx.NewResident();
        Npcs.Insert(new Npc(id, kind.Name, PlayerName.Clean(name ?? kind.Name)));
        NpcRecords.Insert(new NpcRecord(id, Home: null, at, ctx.WorldTimeMs));
        return id;
    }

    internal bool Change(PeerId id, Func<NpcRecord, NpcRecord> change)
    {
        if (NpcRecords.Find(id) is not { IsLeaving: false } record)
            return false;
        NpcRecords.Put(change(record));
        return true;
    }

    internal void ChargeGift(ReducerContext ctx, double value)
    {
        if (Npcs.Find(ctx.Sender) is not { } npc || FindKind(npc.Kind) is not { Hosts: NpcHosts.Anyone } kind)
            return;
        var record = NpcRecords.Find(npc.Id)!;
        var dueMs = Math.Max(record.GiftsDueMs, ctx.WorldTimeMs) + (value * HourMs / kind.GiftsPerHourMax);
        // The last millisecond absorbs rounding errors.
        if (dueMs - ctx.WorldTimeMs > HourMs + 1)
            throw ctx.Reject($"{npc.Name} may give away only {kind.GiftsPerHourMax} an hour (GiftsPerHourMax).");
        NpcRecords.Put(record with { GiftsDueMs = dueMs });
    }

    /// <summary>The server calls it as the NPC.</summary>
    [Reducer(Internal = true)]
    private void JoinAsNpc(ReducerContext ctx)
    {
        if (NpcRecords.Find(ctx.Sender) is not { HasJoined: false })
            throw ctx.Reject("Only a new NPC can join.");
        BotRules.Join(ctx);
        NpcRecords.Put(NpcRecords.Find(ctx.Sender)! with { HasJoined = true, Home = ctx.Here, At = ctx.Here });
    }

    /// <summary>The server calls it as the NPC. If <c>OnLeave</c> fails, it is called again without it.</summary>
    [Reducer(Internal = true)]
    private void LeaveAsNpc(ReducerContext ctx, bool runsOnLeave)
    {
        var id = ctx.Sender;
        if (runsOnLeave && NpcRecords.Find(id) is { HasJoined: true })
            BotRules.Leave(ctx);
        foreach (var memory in NpcMemoriesByNpc(id).ToArray())
            NpcMemories.Delete(memory.Id);
        NpcStatuses.Delete(id);
        NpcRecords.Delete(id);
        Npcs.Delete(id);
    }

    /// <summary>The states are concatenated, in the order of the ids.</summary>
    [Reducer(Internal = true)]
    private void StoreNpcStates(ReducerContext ctx, ImmutableArray<PeerId> ids, ReadOnlyMemory<byte> states)
    {
        var motion = (IMotion)ctx.Db.Definition.Motion!;
        var (size, layout) = (states.Length / ids.Length, StoredPositions.LayoutOf(motion));
        for (var i = 0; i < ids.Length; i++)
        {
            var state = states.Slice(i * size, size).ToArray();
            Change(ids[i], record => record with { At = motion.Position(state), State = state, Layout = layout });
        }
    }

    [Reducer(Internal = true)]
    private void ReportNpc(
        ReducerContext ctx,
        PeerId id,
        string goal,
        ImmutableArray<string> plan,
        string host,
        string problem
    ) => NpcStatuses.Put(new NpcStatus(id, goal, plan, host, problem));
}

internal static class Bounds
{
    /// <exception cref="ArgumentOutOfRangeException">The value is not within the bounds, or is NaN.</exception>
    public static T Within<T>(
        T value,
        T min,
        T max,
        [System.Runtime.CompilerServices.CallerMemberName] string name = ""
    )
        where T : IComparable<T> =>
        value.CompareTo(min) >= 0 && value.CompareTo(max) <= 0
            ? value
            : throw new ArgumentOutOfRangeException(name, value, $"It must be {min} to {max}.");
}
