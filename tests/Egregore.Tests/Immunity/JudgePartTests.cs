using Egregore.Judges;
using Egregore.Modules;
using Egregore.Protocol;

namespace Egregore.World.Immunity.Tests;

/// <summary>
/// One client decides on sanctions while there is no server. The votes that it receives may be false.
/// </summary>
public sealed class JudgePartTests
{
    private static readonly PeerId Accused = new(7, 7);

    [Fact]
    public void Colluding_neighbours_cannot_convince_a_client_that_has_observed_nothing()
    {
        var machine = new Machine(Accused);
        Watch(machine, 10);
        Vote(machine, 10);
        machine.NowMs += 1_000;
        machine.Module.Tick();
        Assert.Empty(machine.Removed);

        // The client now observes the violation itself, and agrees with the voters.
        machine.Module.OnViolation(Ballot);
        machine.Module.Tick();
        machine.NowMs += 31_000;
        machine.Module.Tick();
        Assert.Equal([Accused], machine.Removed);
    }

    [Fact]
    public void One_conviction_removes_a_player_for_an_hour()
    {
        var machine = Convict(Offence.Pace);
        machine.NowMs += 59 * 60_000;
        machine.Module.Tick();
        Assert.Equal([Accused], machine.Removed);
        machine.NowMs += 2 * 60_000;
        machine.Module.Tick();
        Assert.Empty(machine.Removed);
    }

    [Fact]
    public void A_server_that_returns_ends_the_removal()
    {
        var machine = Convict(Offence.Pace);
        Assert.Equal([Accused], machine.Removed);
        (machine.HasServer, machine.NowMs) = (true, machine.NowMs + 1_000);
        machine.Module.Tick();
        Assert.Empty(machine.Removed);
    }

    [Theory]
    [InlineData(Offence.Flood)]
    [InlineData(Offence.Equivocation)]
    public void An_offence_that_peers_cannot_judge_without_a_server_removes_nobody(Offence offence) =>
        Assert.Empty(Convict(offence).Removed);

    [Theory]
    [InlineData(1, 1, false)]
    [InlineData(2, 1, true)]
    [InlineData(8, 4, false)]
    [InlineData(8, 5, true)]
    public void A_removal_needs_three_witnesses_and_two_thirds_of_them(int others, int votes, bool isRemoved)
    {
        var machine = new Machine(Accused);
        Watch(machine, others);
        machine.Module.OnViolation(Ballot);
        machine.NowMs += 1_000;
        Vote(machine, votes);
        Assert.Equal(isRemoved, machine.Removed.Contains(Accused));
    }

    [Fact]
    public void Thousands_of_new_keys_have_no_vote()
    {
        var machine = new Machine(Accused);
        Watch(machine, 10);
        machine.Module.OnViolation(Ballot);
        machine.Module.Tick();
        for (ulong i = 0; i < 4_000; i++)
            machine.Module.Receive(new PeerId(9, i), [2, .. Ballot], isDirect: false);
        machine.NowMs += 31_000;
        machine.Module.Tick();
        Assert.Empty(machine.Removed);
    }

    private static byte[] Ballot => BallotFor(Offence.Withholding);

    private static byte[] BallotFor(Offence offence) => new Vote { Peer = Accused, Offence = (byte)offence }.ToArray();

    /// <summary>A client and all ten peers that monitor the player vote against it.</summary>
    private static Machine Convict(Offence offence)
    {
        var machine = new Machine(Accused);
        Watch(machine, 10);
        machine.Module.OnViolation(BallotFor(offence));
        machine.Module.Tick();
        for (ulong i = 0; i < 10; i++)
            machine.Module.Receive(new PeerId(1, i), [2, .. BallotFor(offence)], isDirect: false);
        machine.NowMs += 31_000;
        machine.Module.Tick();
        return machine;
    }

    /// <summary>Makes the given number of peers announce that they monitor the player.</summary>
    private static void Watch(Machine machine, int count)
    {
        var message = new byte[1 + PeerId.SizeBytes];
        message[0] = 3;
        Accused.Write(message.AsSpan(1));
        for (var i = 0; i < count; i++)
            Assert.True(machine.Module.Receive(new PeerId(1, (ulong)i), message, isDirect: true));
    }

    private static void Vote(Machine machine, int count)
    {
        for (var i = 0; i < count; i++)
            Assert.True(machine.Module.Receive(new PeerId(1, (ulong)i), [2, .. Ballot], isDirect: false));
        machine.Module.Tick();
    }

    private sealed class Machine : IJudgeContext
    {
        private readonly PeerId _other;

        public Machine(PeerId other)
        {
            _other = other;
            Module.Start(this);
        }

        public JudgesClient Module { get; } = new();

        public HashSet<PeerId> Removed { get; } = [];

        public PeerId Self => new(5, 5);

        public ReadOnlyMemory<byte> PublicKey => default;

        public long NowMs { get; set; } = 1_700_000_000_000;

        public IReadOnlyList<PeerId> Players => [_other];

        public IReadOnlyList<PeerId> Linked => [_other];

        public IMotionRules Rules { get; } = new TopDown();

        public bool HasServer { get; set; }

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
        ) => then(false);

        public void Remove(PeerId player) => Removed.Add(player);

        public void Admit(PeerId player) => Removed.Remove(player);

        public void Save(ReadOnlySpan<byte> state) { }

        public void Emit(ReadOnlySpan<byte> news) { }
    }
}
