using Egregore.Modules;
using Egregore.Npcs.Protocol;
using Egregore.Protocol;
using Egregore.World;
using static Egregore.Npcs.NpcsModule;

namespace Egregore.Npcs;

/// <summary>Runs thoughts from percepts alone, and keeps no state. The server has one too, for audits.</summary>
/// <param name="define">Returns the game's definition for a seed.</param>
internal sealed class MindKernel(Func<ulong, WorldDefinition> define) : IGameKernel
{
    private static readonly Decision Incomplete = new()
    {
        IsIncomplete = true,
        Plan = default,
        Route = default,
    };

    // There is one for each thread that has run at the same time. All worlds of a server have the same seed.
    private readonly Stack<Thinker> _idle = new();

    // Locking any other object needs Monitor, which is trimmed from .NET for browsers.
    private readonly Lock _gate = new();

    public string Name => "minds";

    public ReadOnlyMemory<byte> Id { get; } =
        (byte[])[.. BitConverter.GetBytes(SignatureOf(define(0))), .. new byte[24]];

    public (byte[] Output, ulong Fuel) Run(ReadOnlyMemory<byte> input)
    {
        var percepts = Parse(input.Span);
        var decisions = new Decisions { Items = [.. percepts.Items.Select(one => TryDecide(one, percepts.Seed))] };
        return (decisions.ToArray(), percepts.Fuel);
    }

    /// <summary>A malformed input has no percepts.</summary>
    public static Percepts Parse(ReadOnlySpan<byte> input) =>
        Percepts.TryRead(input, out var percepts) == VerifyError.None ? percepts! : new();

    /// <summary>The game's exceptions pass through.</summary>
    public Decision Decide(Percept percept, ulong seed)
    {
        Thinker? thinker;
        lock (_gate)
        {
            if (!_idle.TryPop(out thinker) || thinker.Seed != seed)
            {
                var game = define(seed);
                thinker = new(seed, Of(game), new Mind(new Database(game)));
            }
        }

        try
        {
            var view = new View(thinker.Module.Kinds[percept.Kind], percept);
            var decision = thinker.Mind.Think(view, percept.TimeMs);
            return view.IsIncomplete ? Incomplete : decision;
        }
        finally
        {
            lock (_gate)
                _idle.Push(thinker);
        }
    }

    private Decision TryDecide(Percept percept, ulong seed)
    {
        try
        {
            return Decide(percept, seed);
        }
        // The world runs the thought itself, and logs the exception if it gets the same one.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return Incomplete;
        }
    }

    /// <summary>Games with the same signature make the same decisions, unless only their code differs.</summary>
    private static ulong SignatureOf(WorldDefinition game)
    {
        IEnumerable<string> words =
        [
            $"{game.Name} {game.Version} {game.Motion!.StateSizeBytes}",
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

    private sealed record Thinker(ulong Seed, NpcsModule Module, Mind Mind);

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

        public override void OnRecall(string topic) => IsIncomplete |= !Covers(_percept.Topics, topic);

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
