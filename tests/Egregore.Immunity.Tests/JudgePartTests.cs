using System.Runtime.InteropServices;
using Egregore.Immunity.Votes;
using Egregore.Judges;
using Egregore.Modules;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Immunity.Tests;

/// <summary>One machine judges while no server does. What it hears may be lies.</summary>
public sealed class JudgePartTests : IDisposable
{
    private const int StatesPerCheckpoint = 10;

    private static readonly IMotion Motion = new TopDown();

    private readonly EcdsaP256 _key = EcdsaP256.Create();
    private readonly List<byte[]> _proofs = [];

    public JudgePartTests()
    {
        // The player leaps in each half second, for five seconds.
        var past = new SignedPast(_key.Peer, 7, Motion);
        var state = new byte[Motion.StateSizeBytes];
        Motion.Start(_key.Peer, state);
        for (uint tick = 1; tick <= 10 * StatesPerCheckpoint; tick++)
        {
            if (tick % StatesPerCheckpoint == 5)
                MemoryMarshal.Cast<byte, int>(state.AsSpan(0, 8))[0] += 2_000;
            Assert.True(past.TryAppend(tick, state));
            if (tick % StatesPerCheckpoint != 0)
                continue;
            Assert.True(past.TryCheckpoint(out var checkpoint));
            var table = new byte[ChainCheckpoint.TableBytesMax];
            var signed = new byte[ChainCheckpoint.SigningBytes];
            checkpoint.WriteSigningBytes(signed);
            var length = checkpoint.WriteTable(table, _key.Sign(signed), _key.PublicKey.Span);
            past.Sign(checkpoint, table.AsMemory(0, length));
            _proofs.Add([1, .. past.Find(tick)!.ToArray()]);
        }
    }

    public void Dispose() => _key.Dispose();

    [Fact]
    public void In_whatever_order_proofs_come_they_lead_to_the_same_penalty()
    {
        var random = new Random(1);
        for (var i = 0; i < 50; i++)
        {
            var machine = new Machine(_key.Peer);
            foreach (var proof in _proofs.OrderBy(_ => random.Next()))
            {
                machine.NowMs += random.Next(5_000);
                Assert.True(machine.Part.Receive(new PeerId(1, 1), proof, isDirect: false));
                // Twice is once.
                machine.Part.Receive(new PeerId(1, 2), proof, isDirect: false);
            }

            // Those at 0.5, 2.5 and 4.5 seconds.
            Assert.Equal(PenaltyStep.NoVote, machine.Part.PenaltyOf(_key.Peer)!.Step);
        }
    }

    [Fact]
    public void Whoever_brings_a_false_proof_is_not_heard_again()
    {
        var machine = new Machine(_key.Peer);
        var forged = _proofs[0].ToArray();
        forged[^3] ^= 1;
        var liar = new PeerId(1, 1);
        Assert.False(machine.Part.Receive(liar, forged, isDirect: false));
        Assert.False(machine.Part.Receive(liar, _proofs[0], isDirect: false));
        Assert.Null(machine.Part.PenaltyOf(_key.Peer));
        Assert.True(machine.Part.Receive(new PeerId(1, 2), _proofs[0], isDirect: false));
        Assert.NotNull(machine.Part.PenaltyOf(_key.Peer));
    }

    [Fact]
    public void Strangers_make_a_machine_check_a_few_proofs_a_second_and_no_more()
    {
        var machine = new Machine(_key.Peer);
        for (ulong i = 0; i < 1_000; i++)
            machine.Part.Receive(new PeerId(1, i), _proofs[0], isDirect: false);
        Assert.Equal(2 * new JudgeOptions().ProofsPerSecond, machine.Verified);
    }

    [Fact]
    public void Friends_around_somebody_convince_no_machine_that_has_seen_nothing()
    {
        var machine = new Machine(_key.Peer);
        Watch(machine, 10);
        Vote(machine, 10);
        Assert.Null(machine.Part.PenaltyOf(_key.Peer));

        // It sees the same: now they agree.
        machine.Part.OnViolation(Kind.Vote, Ballot);
        machine.Part.Tick();
        machine.NowMs += 31_000;
        machine.Part.Tick();
        Assert.NotNull(machine.Part.PenaltyOf(_key.Peer));
    }

    [Fact]
    public void Thousands_of_new_keys_have_no_vote()
    {
        var machine = new Machine(_key.Peer);
        Watch(machine, 10);
        machine.Part.OnViolation(Kind.Vote, Ballot);
        machine.Part.Tick();
        for (ulong i = 0; i < 4_000; i++)
            machine.Part.Receive(new PeerId(9, i), [2, .. Ballot], isDirect: false);
        machine.NowMs += 31_000;
        machine.Part.Tick();
        Assert.Null(machine.Part.PenaltyOf(_key.Peer));
    }

    private byte[] Ballot => new Vote { Peer = _key.Peer, Offence = (byte)Offence.Withholding }.ToArray();

    /// <summary>So many say that they watch the player.</summary>
    private void Watch(Machine machine, int count)
    {
        var message = new byte[2 + PeerId.SizeBytes];
        (message[0], message[1]) = (3, 1);
        _key.Peer.Write(message.AsSpan(2));
        for (var i = 0; i < count; i++)
            Assert.True(machine.Part.Receive(new PeerId(1, (ulong)i), message, isDirect: true));
    }

    private void Vote(Machine machine, int count)
    {
        for (var i = 0; i < count; i++)
            Assert.True(machine.Part.Receive(new PeerId(1, (ulong)i), [2, .. Ballot], isDirect: false));
        machine.Part.Tick();
    }

    private sealed class Machine : IJudgeHost
    {
        private readonly PeerId _other;

        public Machine(PeerId other)
        {
            _other = other;
            Part.Start(this);
        }

        public JudgePart Part { get; } = new();

        public int Verified { get; private set; }

        public PeerId Self => new(5, 5);

        public ReadOnlyMemory<byte> PublicKey => default;

        public long NowMs { get; set; } = 1_700_000_000_000;

        public IReadOnlyList<PeerId> Players => [_other];

        public IReadOnlyList<PeerId> Linked => [_other];

        public IMotionRules Rules => Motion;

        public bool HasServer => false;

        public int WeightOf(PeerId player) => 1;

        public int Random(int exclusiveMax) => 0;

        public bool Publish(ReadOnlySpan<byte> message) => true;

        public bool Send(PeerId player, ReadOnlySpan<byte> message) => true;

        public bool Route(PeerId player, ReadOnlySpan<byte> message) => false;

        public void Sign(ReadOnlySpan<byte> bytes, Action<ReadOnlyMemory<byte>> then) => then(default);

        public void Verify(
            ReadOnlySpan<byte> publicKey,
            ReadOnlySpan<byte> signature,
            ReadOnlySpan<byte> bytes,
            Action<bool> then
        )
        {
            Verified++;
            then(EcdsaP256.Verify(publicKey, bytes, signature));
        }

        public void Accuse(ReadOnlySpan<byte> accusation) { }

        public void Remove(PeerId player) { }

        public void Admit(PeerId player) { }

        public void Save(ReadOnlySpan<byte> state) { }

        public void Emit(ReadOnlySpan<byte> news) { }
    }
}
