using System.Runtime.InteropServices;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Immunity.Tests;

/// <summary>A player walks in steps of <see cref="TopDown"/>, signs them, and a neighbour asks.</summary>
public sealed class MovementProofTests : IDisposable
{
    private const int StatesPerCheckpoint = 10;

    private static readonly IMotion Motion = new TopDown { Speed = 8 };

    private static readonly Database Db = new(WorldDefinition.Of(new Nothing()));

    private readonly EcdsaP256 _key = EcdsaP256.Create();
    private readonly SignedPast _past;
    private readonly byte[] _state = new byte[Motion.StateSizeBytes];
    private uint _tick;

    public MovementProofTests()
    {
        _past = new SignedPast(_key.Peer, 7, Motion);
        Motion.Start(_key.Peer, _state);
    }

    public void Dispose() => _key.Dispose();

    [Fact]
    public void Who_walks_is_accused_of_nothing()
    {
        for (var i = 0; i < 5; i++)
            Assert.Null(Walk(StatesPerCheckpoint));
    }

    // The eleventh state is the first of the second checkpoint: its link to the one before must be proved, too.
    [Theory]
    [InlineData(2)]
    [InlineData(10)]
    [InlineData(11)]
    [InlineData(12)]
    [InlineData(20)]
    public void A_teleport_is_proved_wherever_it_is_in_the_chain(int at)
    {
        var accusations = new List<Accusation>();
        for (var i = 0; i < 2; i++)
        {
            if (Walk(StatesPerCheckpoint, teleportAt: (uint)at) is { } accusation)
                accusations.Add(accusation);
        }

        (var error, var proof, var isSigned) = Judge(Assert.Single(accusations).ToArray());
        Assert.Equal(AccusationError.None, error);
        Assert.Equal((_key.Peer, (uint)at, true), (proof!.Checkpoint.Peer, proof.Tick, isSigned));
        Assert.Equal("does not follow from its input", proof.Reason);
    }

    [Fact]
    public void Nobody_can_be_accused_of_what_they_did_not_sign()
    {
        var accusation = Walk(StatesPerCheckpoint, teleportAt: 5)!;
        var size = Motion.StateSizeBytes;

        // Another state in place of one of theirs.
        var states = accusation.States.ToArray();
        states[3 * size]++;
        Assert.Equal(AccusationError.OtherStates, Judge((accusation with { States = states }).ToArray()).Error);

        // A checkpoint over those states by somebody else, with the victim's key.
        Assert.True(CheckpointView.TryRead(accusation.Checkpoint.Span, out var theirs) == VerifyError.None);
        Assert.True(ChainCheckpoint.TryFrom(theirs, _key.Peer, out var checkpoint));
        var forged = new byte[ChainCheckpoint.TableBytesMax];
        using var other = EcdsaP256.Create();
        var length = checkpoint.WriteTable(forged, Sign(other, checkpoint), _key.PublicKey.Span);
        Assert.False(Judge((accusation with { Checkpoint = forged.AsMemory(0, length) }).ToArray()).IsSigned);

        // States without an offence.
        Assert.Null(Walk(StatesPerCheckpoint));
    }

    [Fact]
    public void Honest_steps_prove_nothing_after_the_rules_have_changed()
    {
        Assert.Null(Walk(StatesPerCheckpoint));
        var kept = _past.Find(_tick)!;
        var slower = new TopDown { Speed = 6 };
        var (states, size) = (kept.States.ToArray(), Motion.StateSizeBytes);
        Assert.Equal(
            VerdictKind.Reject,
            slower.CheckAnywhere(states.AsSpan(0, size), states.AsSpan(size, size), 1).Kind
        );

        Assert.Equal(VerifyError.None, AccusationView.TryRead(kept.ToArray(), out var view));
        Assert.Equal(AccusationError.OtherRules, MovementProof.Judge(view, slower, out _, out _));
        // A cheat who names other rules has not answered for its steps.
        Assert.Equal(AccountVerdict.Malformed, Account.Judge(view, _key.Peer, slower, Db, 0, null, out _));
    }

    [Fact]
    public void Each_setting_of_a_motion_changes_its_fingerprint()
    {
        static IMotion[] All() =>
            [
                new TopDown(),
                new TopDown { Speed = 7 },
                new TopDown { Width = 101 },
                new TopDown { Height = 101 },
                new TopDown { Map = new TileMap("@...#.") },
                new TopDown { Map = new TileMap("@...##") },
                new Platformer { Map = new TileMap("@...#.") },
                new Platformer { Map = new TileMap("@...##") },
                new Platformer(),
                new Platformer { Speed = 9 },
                new Platformer { JumpHeight = 5 },
                new Platformer { Gravity = 45 },
                new Platformer { Width = 101 },
                new Platformer { Height = 21 },
                new Platformer { Platforms = [new(90, 2, 5)] },
                new Platformer { Platforms = [new(90, 2, 6)] },
            ];
        var fingerprints = Array.ConvertAll(All(), motion => motion.Fingerprint);
        Assert.Distinct(fingerprints);
        Assert.Equal(fingerprints, All().Select(motion => motion.Fingerprint));
    }

    [Fact]
    public void Any_bytes_are_met_with_an_error()
    {
        var whole = Walk(StatesPerCheckpoint, teleportAt: 5)!.ToArray();
        var random = new Random(1);
        for (var i = 0; i < 20_000; i++)
        {
            var bytes = whole.AsSpan(0, random.Next(4) == 0 ? random.Next(whole.Length) : whole.Length).ToArray();
            for (var changes = random.Next(1, 4); changes > 0 && bytes.Length > 0; changes--)
                bytes[random.Next(bytes.Length)] ^= (byte)random.Next(1, 256);
            (var error, var proof, var isSigned) = Judge(bytes);
            Assert.True(error != AccusationError.None || !isSigned || proof!.Tick == 5, $"change {i} proves a lie");
        }
    }

    /// <summary>Some steps, as the player answers for them; null: they break no rule.</summary>
    private Accusation? Walk(int states, uint teleportAt = 0)
    {
        ReadOnlySpan<TopDownInput> keys = [new(127, 0), new(0, -127), new(90, 90)];
        for (var i = 0; i < states; i++)
        {
            var input = MemoryMarshal.AsBytes(keys.Slice((int)_tick % keys.Length, 1));
            Motion.Step(_state.ToArray(), input, default, _state);
            if (++_tick == teleportAt)
                MemoryMarshal.Cast<byte, int>(_state.AsSpan(0, 8))[0] += 2_000;
            Assert.True(_past.TryAppend(_tick, _state));
        }

        Assert.True(_past.TryCheckpoint(out var checkpoint));
        var table = new byte[ChainCheckpoint.TableBytesMax];
        var length = checkpoint.WriteTable(table, Sign(_key, checkpoint), _key.PublicKey.Span);
        _past.Sign(checkpoint, table.AsMemory(0, length));
        var account = _past.Find(_tick)!;
        return Judge(account.ToArray()).Error == AccusationError.None ? account : null;
    }

    private sealed class Nothing : Game
    {
        public override string Name => "nothing";

        protected override void Register(WorldBuilder world) { }
    }

    private static byte[] Sign(EcdsaP256 key, ChainCheckpoint checkpoint)
    {
        var bytes = new byte[ChainCheckpoint.SigningBytes];
        checkpoint.WriteSigningBytes(bytes);
        return key.Sign(bytes);
    }

    private static (AccusationError Error, MovementProof? Proof, bool IsSigned) Judge(byte[] bytes)
    {
        if (AccusationView.TryRead(bytes, out var view) != VerifyError.None)
            return (AccusationError.Malformed, null, false);
        var error = MovementProof.Judge(view, Motion, out var checkpoint, out var proof);
        var signed = new byte[ChainCheckpoint.SigningBytes];
        proof?.Checkpoint.WriteSigningBytes(signed);
        return (error, proof, EcdsaP256.Verify(checkpoint.PublicKey, signed, checkpoint.Signature));
    }
}
