using System.Runtime.InteropServices;
using Egregore.Voxels;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Immunity.Tests;

/// <summary>A player is asked for what it signed.</summary>
public sealed class AccountTests
{
    private static readonly IMotion Motion = new TopDown();
    private static readonly Database Db = new(WorldDefinition.Of(new Nothing()));

    // What is judged here is all but the signature.
    private static readonly byte[] Key = new byte[EcdsaP256.PublicKeyBytes];
    private static readonly PeerId Player = PeerId.FromPublicKey(Key);

    private readonly SignedPast _past = new(Player, 7, Motion);
    private readonly ChainVerifier _neighbour = new(Player, stateBytesMax: Motion.StateSizeBytes);
    private readonly byte[] _state = new byte[Motion.StateSizeBytes];
    private uint _tick;

    public AccountTests() => Motion.Start(Player, _state);

    [Fact]
    public void An_honest_player_is_cleared_for_every_tick_that_it_still_has()
    {
        for (var i = 0; i < 12 + SignedPast.CheckpointsMax; i++)
        {
            Walk(10);
            Sign();
        }

        Assert.Null(_past.Find(120));
        for (uint tick = 121; tick <= _tick; tick++)
            Assert.Equal(AccountVerdict.Innocent, Ask(tick));
        Assert.Null(_past.Find(_tick + 1));
    }

    [Theory]
    [InlineData(5)]
    [InlineData(11)]
    public void A_cheat_convicts_itself(uint at)
    {
        Walk(10, at);
        Sign();
        Walk(10, at);
        Sign();
        Assert.Equal(AccountVerdict.Proof, Ask(at));
    }

    [Fact]
    public void Signing_other_states_than_those_sent_is_noticed()
    {
        Walk(5);
        _neighbour.Add(++_tick, new byte[Motion.StateSizeBytes]);
        _tick--;
        Walk(5);
        Sign();
        Assert.Equal(AccountVerdict.OtherThanSent, Ask(6));
    }

    [Fact]
    public void Two_checkpoints_of_one_time_prove_two_accounts_and_those_of_an_honest_player_never_do()
    {
        var signed = new List<ChainCheckpoint>();
        for (var i = 1; i < 20; i++)
        {
            Walk(i);
            signed.Add(Sign());
        }

        foreach (var one in signed)
            Assert.All(signed, other => Assert.Null(Equivocation.Find(one, other)));

        var liar = new SignedPast(Player, 7, Motion);
        for (uint tick = 1; tick <= 15; tick++)
            liar.TryAppend(tick, new byte[Motion.StateSizeBytes]);
        liar.TryCheckpoint(out var rival);
        Assert.NotNull(Equivocation.Find(signed[0], rival));
        Assert.Null(Equivocation.Find(signed[0], rival with { Chain = 8 }));
    }

    [Theory]
    [InlineData(300_000, AccountVerdict.Forbidden)]
    [InlineData(50_000, AccountVerdict.Innocent)]
    public void Walking_through_a_wall_is_forbidden_unless_the_wall_may_be_younger(int ageMs, AccountVerdict expected)
    {
        const long now = 1_000_000;
        var street = new Street { BuiltMs = now - ageMs };
        var past = new SignedPast(Player, 7, street);
        var body = MoveState.AtBlock(0, 0, 0);
        var state = new byte[street.StateSizeBytes];
        for (uint tick = 1; tick <= 40; tick++)
        {
            var forward = new MoveInput(MoveButtons.Forward, 0, 0);
            body = VoxelMovement.Step(body, forward, new Wall(VoxelClass.Air), MovementLimits.Default);
            body.Write(state);
            past.TryAppend(tick, state);
        }

        Sign(past);
        Assert.Equal(VerifyError.None, AccusationView.TryRead(past.Find(20)!.ToArray(), out var account));
        Assert.Equal(expected, Account.Judge(account, Player, street, Db, now, null, out _));
    }

    private void Walk(int states, uint teleportAt = 0)
    {
        ReadOnlySpan<TopDownInput> keys = [new(127, 0), new(0, -127), new(90, 90)];
        for (var i = 0; i < states; i++)
        {
            var input = MemoryMarshal.AsBytes(keys.Slice((int)_tick % keys.Length, 1));
            Motion.Step(_state.ToArray(), input, default, _state);
            if (++_tick == teleportAt)
                MemoryMarshal.Cast<byte, int>(_state.AsSpan(0, 8))[0] += 2_000;
            Assert.True(_past.TryAppend(_tick, _state));
            _neighbour.Add(_tick, _state);
        }
    }

    private ChainCheckpoint Sign() => Sign(_past);

    private static ChainCheckpoint Sign(SignedPast past)
    {
        Assert.True(past.TryCheckpoint(out var checkpoint));
        var table = new byte[ChainCheckpoint.TableBytesMax];
        var length = checkpoint.WriteTable(table, new byte[EnvelopeCodec.SignatureBytes], Key);
        past.Sign(checkpoint, table.AsMemory(0, length));
        return checkpoint;
    }

    private AccountVerdict Ask(uint tick)
    {
        Assert.Equal(VerifyError.None, AccusationView.TryRead(_past.Find(tick)!.ToArray(), out var account));
        return Account.Judge(account, Player, Motion, Db, 1_000_000, _neighbour, out _);
    }

    /// <summary>Two blocks to the north of its beginning, somebody has built a wall.</summary>
    private sealed class Street : Voxel<Wall>
    {
        public long BuiltMs { get; init; }

        protected override Wall Voxels(in StepContext step, long sinceMs) =>
            new(VoxelClass.Solid | (NowMs - BuiltMs < 2_000 ? VoxelClass.Uncertain : 0));

        protected override MoveState Start(PeerId peer) => MoveState.AtBlock(0, 0, 0);
    }

    private readonly record struct Wall(VoxelClass Class) : IVoxelSource
    {
        public VoxelClass At(int x, int y, int z) =>
            y < 0 ? VoxelClass.Solid
            : z == -2 ? Class
            : VoxelClass.Air;
    }

    private sealed class Nothing : Game
    {
        public override string Name => "nothing";

        protected override void Register(WorldBuilder world) { }
    }
}
