using Egregore.Client.Core;
using Egregore.Protocol;
using Egregore.Testing;
using Egregore.World;

namespace Egregore.Server.Core.Tests.Rollback;

/// <summary>A guest checks the host. The attacks change the real server's state, as a modified host would.</summary>
public sealed partial class HostCheckTests
{
    private readonly HashSet<(string Player, HostWarning Warning)> _warnings = [];

    [Flags]
    public enum Keys : byte
    {
        None = 0,
        Jump = 1,
        Duck = 2,
        Fire = 4,
    }

    [Theory]
    [InlineData("mirror", HostWarning.AlteredInput)]
    [InlineData("press", HostWarning.AlteredInput)]
    [InlineData("repeat", HostWarning.AlteredInput)]
    [InlineData("drop", HostWarning.IgnoredInputs)]
    [InlineData("drop a key", HostWarning.IgnoredInputs)]
    public void A_guest_is_told_when_the_host_changes_its_inputs(string attack, HostWarning expected)
    {
        var (world, ada) = Start();
        var earlier = new Pad(0, 3, Keys.Duck, 0);
        ada.Move(earlier);
        world.Advance(seconds: 1);
        ada.Move(new Pad(100, 0, Keys.Jump | Keys.Duck, 0));
        world.Advance(seconds: 2);

        Alter(world, ada.Id, pad => attack switch
            {
                "mirror" => pad with { X = (sbyte)-pad.X },
                "press" => pad with { Keys = pad.Keys | Keys.Fire },
                "repeat" => earlier,
                "drop" => default,
                _ => pad with { Keys = Keys.Duck },
            });
        world.Advance(seconds: expected == HostWarning.AlteredInput ? 0.5 : 4);

        Assert.Equal([("Ada", expected)], _warnings);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void One_invented_press_of_a_resting_seat_is_noticed(bool isFurtherSeat)
    {
        var (world, ada) = Start();
        var ticks = 0;
        Alter(world, isFurtherSeat ? ada.AddSeat("Cay").Id : ada.Id, pad =>
            ++ticks == 30 ? pad with { Tool = 1 } : pad
        );
        world.Advance(seconds: 2);

        Assert.Equal([("Ada", HostWarning.AlteredInput)], _warnings);
    }

    [Fact]
    public void All_guests_are_told_when_the_host_runs_other_rules()
    {
        var (world, ada) = Start();
        foreach (var player in world.Players)
            player.ClientCore.Rollback!.Replica.Differed = null;
        var avatar = world.World(null).Transactor.Simulation.Avatars.Get(ada.Id)!;
        Alter(world, ada.Id, pad =>
        {
            avatar.State[0]++;
            return pad;
        });
        world.Advance(seconds: 2);

        Assert.Equal([("Ada", HostWarning.WrongChecksum), ("Bob", HostWarning.WrongChecksum)], _warnings.Order());
    }

    [Fact]
    public void A_host_cannot_switch_the_check_off_unnoticed_but_a_slow_device_can()
    {
        var (world, ada) = Start();
        world.Players[1].Prediction.Fixed = PredictionLevel.Own;
        ada.Client.Filter = (_, message, send) =>
        {
            EnvelopeCodec.TryRead(message, out var envelope);
            if (envelope.Header.Kind != Kind.Prediction)
                send(message);
        };
        ada.Client.Batch(Envelopes.Write(Kind.Prediction, 0, [(byte)PredictionLevel.Own]));
        world.Advance(seconds: 25);

        Assert.Equal([("Ada", HostWarning.NoChecksum)], _warnings);
    }

    [Fact]
    public void Bad_lines_outages_and_restarts_raise_no_warning() => Assert.All([1, 2, 3, 4], PlayHonestly);

    [Fact]
    [Trait("Suite", "Soak")]
    public void Many_honest_matches_raise_no_warning() => Soak.ForSeeds(200, PlayHonestly);

    private void PlayHonestly(int seed)
    {
        var (world, ada) = Start(seed, seed % 2 == 0 ? TestLines.Rough : TestLines.Overseas);
        var (seat, random) = (ada.AddSeat("Cay"), world.Random);
        for (var round = 0; round < 6; round++)
        {
            var player = world.Players[random.Next(2)];
            var network = player.Network;
            switch (random.Next(5))
            {
                case 0:
                    world.Restart(downSeconds: random.Next(4));
                    break;
                case 1:
                    player.IsOffline = true;
                    break;
                case 2:
                    player.Network = new()
                    {
                        LatencyMs = 60,
                        JitterMs = 150,
                        Loss = 0.1,
                    };
                    break;
                case 3:
                    player.Client.ClockAheadMs += random.Next(700);
                    break;
                default:
                    player.Prediction.Fixed = PredictionLevel.None;
                    break;
            }

            Mash(seconds: 1 + random.Next(5));
            (player.IsOffline, player.Network, player.Prediction.Fixed) = (false, network, PredictionLevel.Full);
            Mash(seconds: 6);
        }

        Assert.Empty(_warnings);

        void Mash(int seconds)
        {
            for (var endMs = world.NowMs + (seconds * 1_000); world.NowMs < endMs; )
            {
                var keys = (Keys)random.Next(8);
                var pad = new Pad((sbyte)random.Next(256), (byte)random.Next(4), keys, (byte)random.Next(256));
                if (random.Next(3) == 0)
                    seat.Move(pad);
                else
                    world.Players[random.Next(2)].Move(pad);
                world.Advance(seconds: random.Next(50) == 0 ? 1.5 : 0.02);
            }
        }
    }

    private (TestWorld World, TestPlayer Ada) Start(int seed = 1, TestLines lines = TestLines.Rough)
    {
        var world = new TestWorld(() => new Gym(), (ulong)seed, new() { Lines = lines });
        foreach (var name in (string[])["Ada", "Bob"])
            world.Join(name).ClientCore.Rollback!.Warned = warning => _warnings.Add((name, warning));
        world.Advance(seconds: 5);
        return (world, world.Players[0]);
    }

    private static void Alter(TestWorld world, PeerId player, Func<Pad, Pad> change)
    {
        var avatar = world.World(null).Transactor.Simulation.Avatars.Get(player)!;
        avatar.Inputs = new AlteredInputs(avatar.Inputs!, change);
    }

    public readonly record struct Pad(sbyte X, byte Tool, Keys Keys, byte Look);

    public readonly record struct Athlete(int Medals, Position At, int Look);

    private sealed class AlteredInputs(IInputSource honest, Func<Pad, Pad> change) : IInputSource
    {
        public bool TryRead(long tick, ReadOnlySpan<byte> state, Span<byte> input)
        {
            var hasInput = honest.TryRead(tick, state, input);
            ref var pad = ref System.Runtime.InteropServices.MemoryMarshal.AsRef<Pad>(input);
            pad = change(pad);
            return hasInput;
        }
    }

    /// <summary>A silent player's input depends on the state, and is none that the player has sent.</summary>
    private sealed class Workout : Motion<Athlete, Pad>
    {
        protected override double ReachPerTick => 1;

        protected override Athlete Start(PeerId peer) => default;

        protected override Athlete Step(Athlete state, Pad input) =>
            new(state.Medals, Egregore.Position.At(input.X / 500.0, 0), input.Look + 1);

        protected override Pad Release(in Athlete state) => new(0, 0, Keys.None, (byte)state.Look);

        protected override Position Position(in Athlete state) => state.At;
    }

    internal sealed partial class Gym : Game
    {
        public override int LocalPlayersMax => 2;

        protected override Netcode Netcode => Netcode.Rollback;

        protected override IMotion Motion => new Workout { TickRateHz = 60 };
    }
}
