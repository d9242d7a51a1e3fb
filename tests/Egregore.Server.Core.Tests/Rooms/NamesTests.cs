using Egregore.Testing;

namespace Egregore.Server.Core.Tests;

/// <summary>The rules know the names of their room and of its players.</summary>
public sealed partial class NamesTests
{
    [Theory]
    [InlineData(null, "Ada in ")]
    [InlineData("red", "Ada in red")]
    public void The_server_and_a_client_agree_on_the_names(string? room, string expected)
    {
        var world = new TestWorld<Doorbell>();
        var ada = world.Join("Ada", room);

        Assert.Equal(expected, Assert.Single(world.Rows<Doorbell.Visit>(room)).Text);
        Assert.Equal(expected, ada.Query<string>("Describe", ada.Id));
        Assert.Equal($"000000 in {room}", ada.Query<string>("Describe", default(PeerId)));
    }

    public sealed partial class Doorbell : Game
    {
        [Table]
        public partial record Visit([Key] string Text);

        protected override void OnJoin(ReducerContext ctx) => Visits.Put(new(Describe(ctx.Sender)));

        [Query]
        private string Describe(PeerId player) => $"{NameOf(player)} in {Options.Room}";
    }
}
