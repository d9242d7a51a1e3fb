using Egregore.Testing;

namespace Egregore.Server.Core.Tests;

/// <summary>A player's export shows no more than the game does, and says what it leaves out.</summary>
public sealed partial class AccountExportTests
{
    [Fact]
    public void A_player_gets_what_it_may_see_and_the_tables_that_opt_in()
    {
        var world = new TestWorld<Dossiers>();
        var ada = world.Join("Ada");
        var shared = world.Server!.Shared!;

        var own = shared.Export(ada.Id, includePrivate: false);

        Assert.Equal(["boxes", "diaries", "letters"], own.Keys.Order());
        Assert.Equal([new Dossiers.Box(ada.Id, "red", Prize: "")], own["boxes"]);
        Assert.Equal([new Dossiers.Diary(ada.Id, "dear diary")], own["diaries"]);
        Assert.Equal([new Dossiers.Letter(ada.Id)], own["letters"]);
        Assert.Equal(["boxes.prize", "curses", "suspicions"], shared.ExportOmissions.Order());
        var all = shared.Export(ada.Id, includePrivate: true);
        Assert.Equal([new Dossiers.Box(ada.Id, "red", "sword")], all["boxes"]);
        Assert.Equal(5, all.Values.Sum(rows => rows.Count));
    }

    internal sealed partial class Dossiers : Game
    {
        [Table(Scope = Scope.Account)]
        public partial record Box([Key] PeerId Player, string Colour, [Private] string Prize);

        [Table(Scope = Scope.Account, Private = true, Exported = true)]
        public partial record Diary([Key] PeerId Player, string Text);

        [Table(Scope = Scope.Account)]
        public partial record Letter([Key, Owner] PeerId Player);

        [Table(Scope = Scope.Account)]
        public partial record Curse([Key] PeerId Player);

        [Table(Scope = Scope.Account, Private = true)]
        public partial record Suspicion([Key] PeerId Player);

        protected override void OnJoin(ReducerContext ctx)
        {
            Boxes.Put(new(ctx.Sender, "red", "sword"));
            Diaries.Put(new(ctx.Sender, "dear diary"));
            Letters.Put(new(ctx.Sender));
            Curses.Put(new(ctx.Sender));
            Suspicions.Put(new(ctx.Sender));
        }

        [Visibility]
        private static bool Sees(PeerId viewer, Curse curse) => viewer != curse.Player;
    }
}
