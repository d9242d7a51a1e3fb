using Egregore.World;

namespace Egregore.Server.Tests.Support;

/// <summary>A top-down test game for two players per room. It registers its tables and reducers manually.</summary>
internal sealed class MarkGame : Game
{
    public override int PlayersMax => 2;

    protected override IMotion Motion => new TopDown { Speed = 5 };

    protected override void Register(WorldBuilder world)
    {
        var marks = world.Table<Mark, uint>("marks", mark => mark.Id);
        world.Table<SetMark, uint>("secrets", mark => mark.Id).Hidden();
        world.Reducer<SetMark>("set_mark", (ctx, args) =>
            ctx.Db.Table(marks).Put(new Mark { Id = args.Id, Text = args.Text })
        );
        world.Reducer<SetMark>("sweep", (_, _) => { }).Internal();
    }
}
