using Egregore.Modules;
using Egregore.Npcs.Protocol;
using Egregore.Wire;
using Egregore.World;
using static Egregore.Npcs.NpcsModule;

namespace Egregore.Npcs;

/// <summary>Runs thoughts from percepts alone, and keeps no state. The server has one too, for audits.</summary>
/// <param name="world">Supplies the game's definition. Its rows are not read.</param>
public sealed class MindHost(Database world)
{
    /// <summary>An upper bound on the size of an incomplete decision.</summary>
    internal const int IncompleteBytes = 256;

    private readonly NpcsModule _module = Of(world.Definition);
    private readonly Mind _mind = new(world);

    /// <summary>Hosts and servers with the same signature make the same decisions, unless only code differs.</summary>
    internal ulong Signature { get; } = SignatureOf(world.Definition);

    /// <summary>Answers a message from the server.</summary>
    public Decisions Answer(Percepts percepts)
    {
        if (percepts.Signature != Signature)
            return new Decisions { IsOtherGame = true };
        var decisions = new List<Decision>(percepts.Items.Length);
        // The server sends few enough percepts for incomplete answers to fit.
        var room = HostLink.MessageBytesMax - (percepts.Items.Length * IncompleteBytes);
        foreach (var percept in percepts.Items)
        {
            var decision = Decide(percept);
            var extra = decision.SizeMax - IncompleteBytes;
            decisions.Add(extra <= room ? decision : Incomplete(percept));
            room -= extra <= room ? extra : 0;
        }

        return new Decisions { Items = [.. decisions] };
    }

    /// <summary>Computes the decision that an honest host returns.</summary>
    internal Decision Decide(Percept percept)
    {
        var view = new View(_module.Kinds[percept.Kind], percept);
        try
        {
            var decision = _mind.Think(view, percept.TimeMs);
            return view.IsIncomplete ? Incomplete(percept) : decision with { Token = percept.Token };
        }
        // The server runs the thought itself, and logs the exception if it gets the same one.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return Incomplete(percept);
        }
    }

    private static Decision Incomplete(Percept percept) =>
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

    private sealed class View : MindView
    {
        private readonly Percept _percept;

        public View(NpcKind kind, Percept percept)
            : base(kind, percept.Npc.ToPeer())
        {
            (_percept, Plan, Memories) = (percept, percept.Plan, Decode<NpcMemory>(percept.Memories));
            (Name, Home, SpawnedMs) = (percept.Name, percept.Home.ToPosition(), percept.SpawnedMs);
            Events.AddRange(percept.Events);
        }

        /// <summary>Whether the mind has asked for something that the server has not sent.</summary>
        public bool IsIncomplete { get; private set; }

        public override ReadOnlySpan<byte> State => _percept.State.Span;

        public override Route Route => _percept.Route;

        public override void FindNearby(List<(PeerId Id, Position At, bool IsBot)> seen)
        {
            IsIncomplete |= !_percept.ReadsNearby;
            seen.AddRange(
                _percept.Nearby.Select(other => (other.Id.ToPeer(), other.At.ToPosition(), other.IsNpc != 0))
            );
        }

        public override SeenPlayer? Locate(PeerId player)
        {
            var known = _percept.Located.Where(other => other.Id.ToPeer() == player).ToArray();
            IsIncomplete |= known.Length == 0;
            return known is [{ IsNpc: >= 0 } seen, ..] ? new(player, seen.At.ToPosition(), seen.IsNpc != 0) : null;
        }

        public override TRow[] Read<TRow>(Table table, byte[]? key)
        {
            var read = _percept.Reads.FirstOrDefault(read =>
                read.TableName == table.Definition.Name
                && read.IsAll == (key is null)
                && read.Key.Span.SequenceEqual(key)
            );
            IsIncomplete |= read is null;
            return Decode<TRow>(read?.Rows ?? []);
        }

        private static TRow[] Decode<TRow>(IEnumerable<Blob> rows)
            where TRow : class, IFlatTable<TRow> =>
            [
                .. rows.Select(blob => TRow.TryRead(blob.Bytes.Span, out var row) == VerifyError.None ? row : null)
                    .OfType<TRow>(),
            ];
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
        _minds ??= new MindHost(new Database(Host.Definition!));
        Host.SendToServer(_minds.Answer(percepts!).ToArray());
    }
}
