using Egregore.Internal;
using Egregore.Protocol;

namespace Egregore.World.Tests;

/// <summary>Undoing and repeating any span of ticks gives the state of a straight run, in every sample.</summary>
public sealed class UndoTests
{
    private const int UndoTicks = 16;

    public static TheoryData<Type> Samples =>
        [
            typeof(CoinRush),
            typeof(Eights),
            typeof(Football),
            typeof(Labyrinth),
            typeof(Orchard),
            typeof(Skirmish),
            typeof(VoxelArena.VoxelArenaGame),
        ];

    [Theory]
    [MemberData(nameof(Samples))]
    public void Repeated_ticks_have_the_hashes_of_a_straight_run(Type sample) =>
        Compare(sample, seed: 1, ticksMax: 150);

    [Theory]
    [Trait("Suite", "Soak")]
    [MemberData(nameof(Samples))]
    public void Longer_runs_with_other_seeds_have_them_too(Type sample) =>
        Soak.ForSeeds(3, seed => Compare(sample, seed, ticksMax: 400));

    private static void Compare(Type sample, int seed, int ticksMax)
    {
        var (straight, repeated) = (new Run(sample, seed), new Run(sample, seed));
        var hashes = Enumerable.Range(0, ticksMax).Select(_ => straight.Step()).ToArray();
        Assert.InRange(straight.RowsWritten, 20, int.MaxValue);

        var random = new Random(seed);
        for (var (done, newest) = (0, 0); done < ticksMax; )
        {
            Assert.Equal(hashes[done], repeated.Step());
            newest = Math.Max(newest, ++done);
            var undoable = Math.Min(done - 1, UndoTicks - (newest - done));
            if (undoable == 0 || random.Next(12) != 0)
                continue;
            var ticks = random.Next(1, undoable + 1);
            done -= ticks;
            Assert.Equal(hashes[done - 1], repeated.Undo(ticks));
        }
    }

    [Fact]
    public void A_tick_that_has_left_the_log_cannot_be_undone()
    {
        var run = new Run(typeof(CoinRush), seed: 1);
        for (var tick = 0; tick <= UndoTicks; tick++)
            run.Step();

        Assert.Throws<ArgumentOutOfRangeException>(() => run.Undo(UndoTicks + 1));
    }

    /// <summary>
    /// Four players with random inputs. They and the server call any reducer, with small random arguments.
    /// </summary>
    private sealed class Run : ITransactionRunner, ICallRandom
    {
        private const long StartMs = 1_800_000_000_000;

        private readonly PeerId[] _players =
        [
            .. Enumerable.Range(1, 4).Select(i => new PeerId((ulong)i, (ulong)i * 7_919)),
        ];
        private readonly Simulation _simulation;
        private readonly int _seed;

        public Run(Type sample, int seed)
        {
            var world = WorldDefinition.Of((Game)Activator.CreateInstance(sample)!);
            _seed = seed;
            _simulation = new Simulation(new Database(world), new TransactorOptions())
            {
                Random = this,
                WorldTimeMs = StartMs,
                Tick = new MotionClock(world.Motion!.TickRateHz).TickAt(StartMs),
            };
            _simulation.StartUndoLog(UndoTicks, _simulation.Db.Tables.ToArray());
            foreach (var player in _players)
            {
                var state = new byte[world.Motion.StateSizeBytes];
                ((IMotion)world.Motion).Start(player, state);
                _simulation.Avatars.Set(player, state);
                _simulation.Avatars.Get(player)!.Inputs = new RandomInputs(seed + (int)player.Low);
                RunHook(new ReducerCall(EngineNames.Connect, default), player);
            }

            RowsWritten = 0;
        }

        public int RowsWritten { get; private set; }

        public ulong Counter { get; set; }

        public bool RunsLoops => true;

        public string Step()
        {
            _simulation.Step(_simulation.Tick + 1, this, RunCalls);
            return Hash();
        }

        public string Undo(int ticks)
        {
            _simulation.Undo(_simulation.Tick - ticks + 1);
            return Hash();
        }

        public void BeginCall() => Counter++;

        public ulong NextUInt64() => new DeterministicRandom(Counter++).NextUInt64();

        public bool MayRunScheduled(long untilMs) => true;

        public void RunScheduled(ScheduledCall call)
        {
            var (reducer, id) = (
                _simulation.Db.Definition.FindReducer(call.Reducer)!,
                new ScheduledId(call.At, call.Id)
            );
            if (!TryRun(new(reducer, reducer.ReadArguments(call.Arguments.Span)!, default) { Scheduled = id }))
                TryRun(new(null, "", default) { Scheduled = id });
        }

        public void RunLoop(ReducerDefinition loop, long dueMs) =>
            TryRun(new(loop, loop.ReadArguments(loop.EveryMs > 0 ? ReducerDefinition.NoArguments : [])!, default));

        public void RunHook(ReducerCall call, PeerId player)
        {
            if (_simulation.Db.Definition.FindReducer(call.Reducer) is { } reducer)
                TryRun(new(reducer, reducer.ReadArguments(call.Arguments.Span)!, player));
        }

        public void RunSeatRule(in SeatCall call) => TryRun(new(call.Reducer, call.Arguments, call.Seat));

        // The public hash leaves out hidden rows, timers and counters.
        private string Hash() =>
            Convert.ToHexString([.. _simulation.Hash(), .. _simulation.Db.StateHash(publicOnly: false)])
            + $" {Counter} {_simulation.Transaction} {_simulation.WorldTimeMs}";

        private void RunCalls(long tick)
        {
            var (random, reducers) = (new Random(_seed + (int)tick), _simulation.Db.Definition.Reducers);
            for (var calls = random.Next(6); calls > 0; calls--)
            {
                var reducer = reducers[random.Next(reducers.Length)];
                // The engine's own reducers need arguments that only the server can make.
                if (
                    reducer.ReadArguments(reducer.Arguments is null ? [] : ReducerDefinition.NoArguments)
                    is not { } arguments
                )
                {
                    continue;
                }
                foreach (var property in arguments.GetType().GetProperties().Where(property => property.CanWrite))
                {
                    if (property.PropertyType == typeof(PeerId))
                        property.SetValue(arguments, _players[random.Next(_players.Length)]);
                    else if (property.PropertyType.IsPrimitive)
                        property.SetValue(arguments, Convert.ChangeType(random.Next(8), property.PropertyType, null));
                }

                TryRun(new(reducer, arguments, _players[random.Next(_players.Length)]));
            }
        }

        private bool TryRun(Invocation call)
        {
            try
            {
                _simulation.Begin(call);
            }
            // Most random calls are rejected.
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                _simulation.Abort();
                return false;
            }

            _simulation.Commit();
            RowsWritten += _simulation.Db.Changes.Count;
            return true;
        }
    }

    private sealed class RandomInputs(int seed) : IInputSource
    {
        public bool TryRead(long tick, ReadOnlySpan<byte> state, Span<byte> input)
        {
            new Random(seed + (int)(tick / 10 * 7_919)).NextBytes(input);
            return true;
        }
    }
}
