using System.Collections.Immutable;
using Egregore.Internal;
using Egregore.Protocol;
using Egregore.World;

namespace Egregore.Tools.Bench.Games;

/// <summary>
/// The CPU time of a room whose rows are hidden, divided by that of the same room with public rows. In each tick, every
/// player changes its hand. The time covers the calls, the journal's records and the deltas, without sockets and disk.
/// </summary>
internal static partial class HiddenCost
{
    private const int CallsPerRun = 300_000;
    private const int TickMs = 50;
    private static readonly int[] RoomSizes = [2, 6, 64];

    public static async Task<Measure[]> RunAsync(BenchContext context)
    {
        List<(int Players, Figure Owned, Figure ByRule)> rooms = [];
        foreach (var players in RoomSizes)
        {
            List<double> open = [],
                owned = [],
                byRule = [];
            await Sampling
                .InterleavedAsync(
                    context.Repeats,
                    warmUps: 2,
                    () => Run(open, Cards.Calls.PlayOpen()),
                    () => Run(owned, Cards.Calls.PlayOwn()),
                    () => Run(byRule, Cards.Calls.PlayTeam())
                )
                .ConfigureAwait(false);
            rooms.Add((players, Over(owned), Over(byRule)));
            context.Log(
                $"{players} players: {open[^1]:0.00} us per call with public rows, {owned[^1]:0.00} with owned rows, "
                    + $"{byRule[^1]:0.00} with a visibility method"
            );

            Figure Over(List<double> runs) =>
                Figure.Of(runs.Zip(open, (one, other) => one / other).TakeLast(context.Repeats));

            Task<double> Run(List<double> runs, ReducerCall call)
            {
                runs.Add(Play(players, call));
                return Task.FromResult(runs[^1]);
            }
        }

        return
        [
            Worst("games.hidden_cost", "[Owner]", [.. rooms.Select(room => (room.Players, room.Owned))]),
            Worst("games.visibility_cost", "[Visibility]", [.. rooms.Select(room => (room.Players, room.ByRule))]),
        ];
    }

    private static Measure Worst(string name, string attribute, (int Players, Figure Cost)[] rooms) =>
        Measure.Alone(
            name,
            "of public rows",
            rooms.MaxBy(room => room.Cost.Middle).Cost,
            $"CPU of a room with {attribute} rows; the worst of "
                + string.Join(", ", rooms.Select(room => $"{room.Cost.Middle:0.00} with {room.Players} players"))
        );

    /// <returns>CPU microseconds for each call.</returns>
    private static double Play(int players, ReducerCall call)
    {
        var output = new Output();
        var transactor = new Transactor(WorldDefinition.Of(new Cards()), new TransactorOptions(), output);
        long nowMs = 0;
        var sessions = new ulong[players];
        for (var i = 0; i < players; i++)
        {
            sessions[i] = transactor.Sessions.Open(new PeerId(1, (ulong)i + 1), 0, nowMs).Session;
        }

        var requests = Enumerable
            .Range(1, CallsPerRun / players)
            .Select(number =>
                new CallRequest
                {
                    Request = (uint)number,
                    Reducer = call.Reducer,
                    Arguments = call.Arguments,
                }.ToArray()
            )
            .ToArray();
        Tick();
        output.Deltas = 0;
        GC.Collect();
        var before = Environment.CpuUsage.TotalTime;
        foreach (var request in requests)
        {
            foreach (var session in sessions)
                transactor.Calls.Submit(session, request, nowMs);
            Tick();
        }

        var calls = requests.Length * players;
        var elapsed = Environment.CpuUsage.TotalTime - before;
        return output.Refusals == 0 && output.Deltas >= calls
            ? elapsed.TotalMicroseconds / calls
            : throw new InvalidOperationException($"{output.Refusals} refusals and {output.Deltas} deltas.");

        void Tick()
        {
            transactor.Tick(nowMs += TickMs);
            transactor.Journal.Persisted(transactor.Journal.TakeGroup()!);
            transactor.Replicator.Flush();
        }
    }

    private sealed class Output : ITransactorOutput
    {
        private readonly byte[] _outbox = new byte[1 << 20];

        public long Deltas { get; set; }

        public long Refusals { get; private set; }

        public void Send(ulong session, Kind kind, ReadOnlySpan<byte> payload)
        {
            payload.CopyTo(_outbox);
            Deltas += kind == Kind.Delta ? 1 : 0;
            if (kind == Kind.Refusal || (kind == Kind.CallResult && !IsAccepted(payload)))
                Refusals++;

            static bool IsAccepted(ReadOnlySpan<byte> payload) =>
                CallResultView.TryRead(payload, out var result) == VerifyError.None && result.Code == RefusalCode.None;
        }

        public void ReducerFailed(string reducer, Exception exception) =>
            throw new InvalidOperationException($"{reducer} failed.", exception);
    }

    /// <summary>The same hands three times: public, owned, and shown to a partner.</summary>
    internal sealed partial class Cards : Game
    {
        [Table]
        public partial record OpenHand([Key] PeerId Player, ImmutableArray<int> Ranks);

        [Table]
        public partial record OwnHand([Key, Owner] PeerId Player, ImmutableArray<int> Ranks);

        [Table]
        public partial record TeamHand([Key, Owner] PeerId Player, ImmutableArray<int> Ranks);

        [Table(Private = true)]
        public partial record Seat([Key] PeerId Player, int Team);

        protected override void OnJoin(ReducerContext ctx) => Seats.Put(new Seat(ctx.Sender, Seats.Count / 2));

        /// <summary>Five to eight cards, most of which the player had before.</summary>
        private static ImmutableArray<int> Next(ReducerContext ctx, ImmutableArray<int>? hand) =>
            hand is not { } cards ? [1, 2, 3, 4, 5]
            : cards.Length < 8 ? cards.Add((int)(ctx.Transaction % 52))
            : cards.RemoveRange(0, 3);

        [Visibility]
        private bool Sees(PeerId viewer, TeamHand hand) =>
            Seats.Find(viewer) is { } seat && Seats.Find(hand.Player)?.Team == seat.Team;

        [Reducer]
        private void PlayOpen(ReducerContext ctx) =>
            OpenHands.Put(new(ctx.Sender, Next(ctx, OpenHands.Find(ctx.Sender)?.Ranks)));

        [Reducer]
        private void PlayOwn(ReducerContext ctx) =>
            OwnHands.Put(new(ctx.Sender, Next(ctx, OwnHands.Find(ctx.Sender)?.Ranks)));

        [Reducer]
        private void PlayTeam(ReducerContext ctx) =>
            TeamHands.Put(new(ctx.Sender, Next(ctx, TeamHands.Find(ctx.Sender)?.Ranks)));
    }
}
