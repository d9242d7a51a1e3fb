using Egregore.Testing;

namespace Egregore.Server.Core.Tests.Movement;

/// <summary>A player is where the rules have put it, after a crash and after a failed write.</summary>
public sealed partial class StoredPositionTests
{
    private static readonly Position Gate = Position.At(40, 40);

    private readonly TestWorld _world = new TestWorld<Plaza>();

    [Fact]
    public void A_teleport_is_durable_with_its_transaction()
    {
        var ada = _world.Join("Ada");
        _world.Advance(seconds: 1);
        _world.Call(Plaza.Calls.Travel(ada.Id, Gate));

        Restart(ada, kill: true);

        Assert.Single(_world.Rows<Plaza.Fare>());
        Assert.Equal(Gate, ada.Position);
    }

    [Fact]
    public void A_position_whose_write_has_failed_is_stored_again()
    {
        var ada = _world.Join("Ada");
        _world.Call(Plaza.Calls.Travel(ada.Id, Gate));
        _world.Advance(seconds: 6);
        _world.IsDiskFull = true;
        ada.Move(new TopDownInput(127, 0));
        _world.Advance(seconds: 1);
        ada.Stop();
        _world.Advance(seconds: 20);
        _world.IsDiskFull = false;
        _world.Advance(seconds: 6);
        var before = ada.Position;

        Restart(ada, kill: false);

        Assert.NotEqual(Gate, before);
        Assert.Equal(before, ada.Position);
    }

    private void Restart(TestPlayer player, bool kill)
    {
        _world.StopServer(kill);
        _world.StartServer();
        _world.Advance(seconds: 10);
        Assert.True(player.IsConnected);
    }

    internal sealed partial class Plaza : Game
    {
        [Table]
        public partial record Fare([Key] PeerId Player);

        protected override IMotion Motion => new TopDown { Width = 100, Height = 100 };

        [Reducer(Internal = true)]
        private static void Travel(ReducerContext ctx, PeerId player, Position to)
        {
            Fares.Put(new(player));
            ctx.Teleport(player, to);
        }
    }
}
