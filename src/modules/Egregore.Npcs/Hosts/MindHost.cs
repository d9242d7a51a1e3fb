using Egregore.Modules;
using Egregore.Npcs.Protocol;
using Egregore.Wire;
using Egregore.World;
using static Egregore.Npcs.NpcsModule;

namespace Egregore.Npcs;

/// <summary>
/// Runs minds for one world, from percepts alone. It owns nothing: all that it keeps is a cache of what the server has
/// sent. The server runs one too, to check untrusted hosts.
/// </summary>
/// <param name="world">Supplies the game's definition. Its rows are not read.</param>
internal sealed class MindHost(Database world)
{
    private const int CachedMs = 120_000;

    private readonly NpcsModule _module = Of(world.Definition);
    private readonly IMotion _motion = (IMotion)world.Definition.Motion!;
    private readonly Table _memories = world.Table<NpcMemory, string>();
    private readonly Mind _mind = new(world);
    private readonly Navigator _navigator = new((IMotion)world.Definition.Motion!, null);
    private readonly Dictionary<ActorId, View> _views = [];
    private long _sweptMs;

    /// <summary>Hosts and servers with the same signature make the same decisions, unless only code differs.</summary>
    public ulong Signature { get; } = SignatureOf(world.Definition);

    public long Thoughts { get; private set; }

    /// <summary>Answers a message of the server.</summary>
    public Decisions Answer(Percepts percepts)
    {
        if (percepts.Signature != Signature)
            return new Decisions { World = percepts.World, IsOtherGame = true };
        var decisions = new List<Decision>(percepts.Items.Length);
        // The server sends few enough percepts for incomplete answers to fit.
        var room = HostLink.MessageBytesMax - (percepts.Items.Length * HostLink.IncompleteBytes);
        foreach (var percept in percepts.Items)
        {
            if (percept.Knowledge is { } knowledge)
                _views[percept.Npc] = ViewOf(percept, knowledge);
            var decision = _views.TryGetValue(percept.Npc, out var view) ? Decide(percept, view) : null;
            var extra = decision is null ? 0 : decision.SizeMax - HostLink.IncompleteBytes;
            if (decision is null || extra > room)
                (decision, extra) = (Incomplete(percept), 0);
            decisions.Add(decision);
            room -= extra;
        }

        if (percepts.Items is [{ TimeMs: var nowMs }, ..] && nowMs - _sweptMs > CachedMs)
        {
            _sweptMs = nowMs;
            foreach (var (npc, view) in _views)
            {
                if (nowMs - view.Percept?.TimeMs > CachedMs)
                    _views.Remove(npc);
            }
        }

        return new Decisions { World = percepts.World, Items = [.. decisions] };
    }

    /// <summary>What an honest host answers; null if it leaves the thought to the server.</summary>
    public Decision? Decide(Percept percept, Knowledge knowledge) => Decide(percept, ViewOf(percept, knowledge));

    internal static Decision Incomplete(Percept percept) =>
        new()
        {
            Npc = percept.Npc,
            Token = percept.Token,
            IsIncomplete = true,
            Plan = default,
            Route = default,
        };

    private static ulong SignatureOf(WorldDefinition game)
    {
        IEnumerable<string> words =
        [
            $"{game.Name} {game.Version} {game.Motion!.Fingerprint}",
            .. game.Tables.Where(table => !table.IsHidden).Select(table => $"{table.Name} {table.Schema.Hash}"),
            .. Of(game)
                .Kinds.SelectMany(kind =>
                    kind.Facts.Select(fact => fact.Name)
                        .Concat(kind.Actions.Select(action => action.Name))
                        .Concat(kind.Goals.Select(goal => goal.Name))
                        .Append(kind.Name)
                ),
        ];
        return string.Join('\n', words).Aggregate(0xCBF29CE484222325, (hash, c) => (hash ^ c) * 0x100000001B3);
    }

    private View ViewOf(Percept percept, Knowledge knowledge) =>
        new(_module.Kinds[percept.Kind], percept.Npc.ToPeer(), knowledge)
        {
            Name = knowledge.Name,
            Home = knowledge.Home.ToPosition(),
            SpawnedMs = knowledge.SpawnedMs,
            Memories = [.. knowledge.Memories.Select(row => _memories.ReadRow(row.Bytes.Span)).OfType<NpcMemory>()],
        };

    private Decision? Decide(Percept percept, View view)
    {
        view.Begin(percept);
        Thoughts++;
        try
        {
            var decision = _mind.Think(view, percept.TimeMs) with { Token = percept.Token };
            if (view.IsIncomplete)
                return null;
            if (decision.Route.Gait != Gait.Walk || !Walker.IsNew(percept.Route, decision.Route))
                return decision;
            var path = _navigator.Find(_motion.Position(view.State), decision.Route, percept.TimeMs);
            return path is null || _navigator.LacksRows
                ? decision
                : decision with
                {
                    HasPath = true,
                    Steps = path.Value,
                };
        }
        // The server runs the thought itself, and logs the exception if it gets the same one.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null;
        }
    }

    private sealed class View(NpcKind kind, PeerId id, Knowledge knowledge) : MindView(kind, id)
    {
        // Each read's rows, decoded when they are first used.
        private readonly object[]?[] _rows = new object[knowledge.Reads.Length][];

        public Percept? Percept { get; private set; }

        /// <summary>Whether the mind has asked for something that the server has not sent.</summary>
        public bool IsIncomplete { get; private set; }

        public override ReadOnlySpan<byte> State => Percept!.State.Span;

        public override Route Route => Percept!.Route;

        public void Begin(Percept percept)
        {
            (Percept, Plan, IsIncomplete) = (percept, percept.Plan, false);
            Events.Clear();
            Events.AddRange(percept.Events.AsSpan());
        }

        public override void Look(List<(PeerId Id, Position At, bool IsNpc)> seen)
        {
            IsIncomplete |= !Percept!.HasLooked;
            foreach (var other in Percept!.Nearby)
                seen.Add((other.Id.ToPeer(), other.At.ToPosition(), other.IsNpc != 0));
        }

        public override object? Find(Table table, ReadOnlySpan<byte> key) =>
            Read(table, isAll: false, key) is [var row] ? row : null;

        public override void List(Table table, List<object> rows) => rows.AddRange(Read(table, isAll: true, []));

        private object[] Read(Table table, bool isAll, ReadOnlySpan<byte> key)
        {
            for (var i = 0; i < _rows.Length; i++)
            {
                var read = knowledge.Reads[i];
                if (read.TableId == table.Definition.Id && read.IsAll == isAll && key.SequenceEqual(read.Key.Span))
                    return _rows[i] ??= [.. read.Rows.Select(row => table.ReadRow(row.Bytes.Span)!)];
            }

            IsIncomplete = true;
            return [];
        }
    }
}

/// <summary>
/// The module's part on a client. The server sends it percepts only after its player has offered to host.
/// </summary>
internal sealed class PlayerHost : ClientModule
{
    private MindHost? _minds;

    public override void ReceiveFromServer(ReadOnlySpan<byte> message)
    {
        if (Percepts.TryRead(message, out var percepts) != VerifyError.None)
            return;
        _minds ??= new MindHost(new Database(((IDefinedClient)Host).Definition));
        Host.SendToServer(_minds.Answer(percepts!).ToArray());
    }
}
