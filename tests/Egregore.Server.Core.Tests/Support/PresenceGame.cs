using Egregore.World;

namespace Egregore.Server.Core.Tests.Support;

/// <summary>A game that records joins (+) and departures (-) in transaction order.</summary>
internal sealed class PresenceGame : Game
{
    public override string Name => "presence";

    public override int PlayersMax => 0;

    protected override void Register(WorldBuilder world) => world.Table<Mark, uint>("marks", mark => mark.Id);

    protected override void OnJoin(ReducerContext ctx) => AppendMark(ctx, "+");

    protected override void OnLeave(ReducerContext ctx) => AppendMark(ctx, "-");

    private static uint IdOf(PeerId peer) => (uint)peer.Low;

    /// <summary>Whether a client has been sent this record for a peer.</summary>
    public static bool HasRecord(RawClient client, PeerId peer, string text) =>
        client.Marks.Any(mark => mark.Id == IdOf(peer) && mark.Text == text);

    private static void AppendMark(ReducerContext context, string sign)
    {
        var marks = context.Db.Table<Mark, uint>();
        var id = IdOf(context.Sender);
        marks.Put(new Mark { Id = id, Text = (marks.Find(id)?.Text ?? "") + sign });
    }
}
