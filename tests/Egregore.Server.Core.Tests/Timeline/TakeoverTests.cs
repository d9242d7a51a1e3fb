using System.Runtime.InteropServices;
using Egregore.Client.Core;
using Egregore.Protocol;
using Egregore.Testing;
using Egregore.World;
using static Egregore.Server.Core.Tests.Timeline.Meadow;

namespace Egregore.Server.Core.Tests.Timeline;

/// <summary>
/// What a page is told of its walking hero when .NET takes over. web/test/smooth.test.ts draws such changes.
/// </summary>
public sealed class TakeoverTests
{
    private const int FrameMs = 17;
    private const int TickMs = 34;
    private const int DelayMs = 90;
    private const double UnitsPerMs = 0.0075;

    [Theory]
    [InlineData(1, false)]
    [InlineData(60, false)]
    [InlineData(125, false)]
    [InlineData(125, true)]
    public void The_own_row_is_interpolated_until_it_catches_up_once_and_then_keeps_its_speed(int latencyMs, bool fires)
    {
        var pad = new Pad(Stick.Of(1, 0), fires);
        var network = new TestNetwork { LatencyMs = latencyMs, Datagrams = false };
        var world = new TestWorld<Meadow>(options: new() { Network = network });
        var page = new Page(world, pad);
        world.Advance(seconds: 3);
        page.TakeOver(roundTripMs: 2 * latencyMs);
        List<(ChangeTiming Timing, double DrawnMs, float X)> changes = [];
        page.Core.Cache.Watch<Hero, PeerId>(
            (_, hero) => changes.Add((page.Core.Cache.Timing, page.Core.ServerClock.SmoothTimeMs, hero!.At.X))
        );
        page.Play(frames: 30);
        // Slow answers to the first pings call for a longer lead.
        page.Thin.Network = network with { LatencyMs = latencyMs + 30 };
        page.Play(frames: 90);

        var predicted = changes.SkipWhile(change => change.Timing.Kind == ChangeKind.Delayed).ToArray();
        Assert.Equal(ChangeKind.CatchingUp, predicted[0].Timing.Kind);
        Assert.InRange(predicted[0].Timing.AtMs - predicted[0].DrawnMs, -FrameMs, TickMs + FrameMs);
        foreach (var (from, to) in predicted.Zip(predicted.Skip(1)).Where(both => both.First.X != both.Second.X))
        {
            Assert.Equal(ChangeKind.Early, to.Timing.Kind);
            Assert.InRange((to.X - from.X) / (to.Timing.AtMs - from.Timing.AtMs) / UnitsPerMs, 0.75, 1.3);
        }
    }

    /// <summary>A player who poses as a thin client, and a new client core that takes its session over.</summary>
    private sealed class Page : IClientPlatform
    {
        private readonly TestWorld _world;
        private readonly byte[] _input;
        private readonly List<byte> _deltas = [];
        private byte[] _welcome = [];

        public Page(TestWorld world, Pad pad)
        {
            _world = world;
            _input = MemoryMarshal.AsBytes([pad]).ToArray();
            Thin = world.Add("Ada", "", null, world.Random.NextKey());
            Thin.Client.Arriving = (_, message) => Keep(message);
            Thin.Client.Filter = SendAsThinClient;
            Thin.WaitUntilJoined();
            Thin.Move(pad);
            Core = new ClientCore(Thin.Client.PlayerKey, "Ada", Thin.ClientCore.World, new(), 1, this, NowMs);
        }

        public TestPlayer Thin { get; }

        public ClientCore Core { get; }

        private long NowMs => Thin.Client.NowMs;

        public void TakeOver(int roundTripMs)
        {
            var player = Thin.ClientCore.Player;
            var session = new Takeover
            {
                Welcome = _welcome,
                OffsetMs = Thin.ClientCore.ServerOffsetMs,
                RttMs = roundTripMs,
                DelayMs = DelayMs,
                State = (byte[])[.. player.Now, (byte)AvatarMarks.None],
                StateTick = player.Tick - 1,
                Inputs = _input,
            };
            Thin.Client.Filter = (_, _, _) => { };
            Thin.Client.Arriving = (_, message) => Core.ReceiveServer(message, NowMs);
            Core.TakeOver(session, [.. _deltas], NowMs);
        }

        /// <summary>Holds the thin client's input, and calls the core in the order in which a browser does.</summary>
        public void Play(int frames)
        {
            for (var frame = 0; frame < frames; frame++)
            {
                Core.Tick(NowMs);
                Core.Player.Advance(NowMs, _input);
                Core.ServerClock.Advance(NowMs);
                Thin.Client.Flush();
                _world.Advance(seconds: FrameMs / 1_000.0);
            }
        }

        public void SendServer(ReadOnlySpan<byte> message) => Thin.Client.Batch(message);

        public void SendLink(PeerId peer, LinkChannel channel, ReadOnlySpan<byte> message) { }

        public void Dial(PeerId peer, uint connection) { }

        public void RemoteSignal(PeerId peer, uint connection, SignalType type, string data, string mid) { }

        public void HangUp(PeerId peer) { }

        public void Sign(uint request, ReadOnlySpan<byte> bytes) { }

        public void Verify(
            uint request,
            ReadOnlySpan<byte> publicKey,
            ReadOnlySpan<byte> signature,
            ReadOnlySpan<byte> bytes
        ) { }

        private static void SendAsThinClient(PeerId to, byte[] message, Action<byte[]> send)
        {
            EnvelopeCodec.TryRead(message, out var envelope);
            if (envelope.Header.Kind == Kind.Hello && Hello.TryRead(envelope.Payload, out var hello) == default)
                send(Envelopes.Write(Kind.Hello, 0, (hello! with { IsThin = true }).ToArray()));
            else if (envelope.Header.Kind is Kind.Inputs or Kind.Ping or Kind.DeltaAck)
                send(message);
        }

        private void Keep(byte[] message)
        {
            EnvelopeCodec.TryRead(message, out var envelope);
            if (envelope.Header.Kind == Kind.Welcome)
                _welcome = envelope.Payload.ToArray();
            if (envelope.Header.Kind == Kind.Delta)
                _deltas.AddRange([.. BitConverter.GetBytes(message.Length), .. message]);
        }
    }
}
