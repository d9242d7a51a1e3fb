using Egregore.Protocol;
using Egregore.World;

namespace Egregore;

/// <summary>Gives reducers the matched players of their room. A prediction sees no matched players.</summary>
public static class Matches
{
    internal const string ReserveName = "$reserve";

    private const string ExpireName = "$expire_seat";
    private const string NoShowName = "$no_show";

    /// <summary>
    /// The players of this match, in the order in which matchmaking placed them. The list is already available in
    /// <c>OnCreate</c>. No-shows are removed, and so are players who have left, once backfill adds another. Empty in
    /// other rooms.
    /// </summary>
    public static IReadOnlyList<MatchedPlayer> MatchedPlayers(this ReducerContext ctx) =>
        [
            .. from member in Members(ctx.Db).Rows
            where !member.IsNoShow
            orderby member.Order
            select PlayerOf(ctx.Db, member),
        ];

    /// <summary>
    /// The team that matchmaking has chosen for a player, from 0; null if the player was not matched into this room.
    /// </summary>
    public static int? TeamOf(this ReducerContext ctx, PeerId player) => Members(ctx.Db).Find(player)?.Team;

    internal static void RegisterTables(WorldBuilder world)
    {
        world.SystemTable("$match_terms", static (MatchTerms _) => 0);
        world.SystemTable<MatchMember, PeerId>("$match_members", IdOf);
        world.SystemTable("$match_reservations", static (MatchReservation seat) => new PeerId(seat.High, seat.Low));
    }

    internal static void RegisterReducers(WorldBuilder world, Action<ReducerContext, PeerId> onNoShow)
    {
        world.Lifecycle<MatchPlacement>(ReserveName, Reserve);
        world.Lifecycle<MatchMember>(ExpireName, Expire);
        world.Lifecycle<MatchMember>(NoShowName, (ctx, member) =>
        {
            onNoShow(ctx, IdOf(member));
            return null;
        });
    }

    /// <summary>Null unless matchmaking has created the room.</summary>
    internal static MatchTerms? TermsOf(Database room) => room.Table<MatchTerms, int>().Find(0);

    internal static Table<MatchMember, PeerId> Members(Database room) => room.Table<MatchMember, PeerId>();

    internal static Table<MatchReservation, PeerId> Reservations(Database room) =>
        room.Table<MatchReservation, PeerId>();

    internal static PeerId IdOf(MatchMember member) => new(member.High, member.Low);

    internal static MatchedPlayer PlayerOf(Database room, MatchMember member) =>
        new(IdOf(member), member.Team, HasJoined: !Reservations(room).Contains(IdOf(member)));

    /// <summary>Gives the sender its reserved seat, if it has one.</summary>
    internal static void Arrive(ReducerContext ctx)
    {
        if (Members(ctx.Db).Find(ctx.Sender) is { } member && RatedMatches.IsOut(member))
            throw ctx.Reject("You have left this match, and forfeited it.");
        if (Reservations(ctx.Db).Find(ctx.Sender) is not { } seat)
            return;
        Reservations(ctx.Db).Delete(ctx.Sender);
        ctx.Cancel(new ScheduledId(seat.CallAt, seat.CallNumber));
    }

    private static byte[]? Reserve(ReducerContext ctx, MatchPlacement placement)
    {
        ctx.Db.AllowChanges((3 * placement.Members.Length) + placement.Departed.Length + 1);
        foreach (var member in placement.Departed)
            Members(ctx.Db).Delete(IdOf(member));
        foreach (var member in placement.Members)
        {
            var expiry = ctx.Schedule(new(ExpireName, member.ToArray()), ctx.WorldTimeMs + placement.JoinMs);
            Members(ctx.Db).Put(member);
            Reservations(ctx.Db)
                .Put(
                    new MatchReservation
                    {
                        High = member.High,
                        Low = member.Low,
                        CallAt = expiry.AtMs,
                        CallNumber = expiry.Number,
                    }
                );
        }

        if (placement.Terms is not { } terms)
            return null;
        ctx.Db.Table<MatchTerms, int>().Put(terms);
        var create = ctx.Db.Definition.FindReducer(Game.CreateName)!;
        var options = create.ReadArguments(terms.Options.Span)
            ?? throw ctx.Reject("The server now runs a different version of the game. Search again.");
        return create.Run(ctx, options);
    }

    // The game's hook runs in a separate transaction, so that its failure cannot keep the seat taken.
    private static byte[]? Expire(ReducerContext ctx, MatchMember member)
    {
        Reservations(ctx.Db).Delete(IdOf(member));
        if (RatedMatches.IsUndecided(ctx.Db))
            Members(ctx.Db).Put(member with { IsNoShow = true });
        else
            Members(ctx.Db).Delete(IdOf(member));
        ctx.Schedule(new(NoShowName, member.ToArray()), ctx.WorldTimeMs);
        return null;
    }
}
