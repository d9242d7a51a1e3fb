using Egregore.Protocol;
using Egregore.Server.Core;
using Egregore.Simulator.Devices;
using Egregore.Testing;
using Egregore.World;

namespace Egregore.Simulator.Checkers;

/// <summary>Checks <see cref="Property.Liveness"/>: what one client has, against what its server has.</summary>
internal sealed class AgreementChecker(TestWorld test, Features features, Operator admin, ServerRows server)
{
    // Neighbours are sent with less precision.
    private const double PositionErrorMax = 0.5;

    public Failure? Check(HonestDevice device)
    {
        if (device.Player is not { Client.HasEnded: false } player)
            return null;
        var problem = player.IsConnected ? FindDisagreement(device, player) : FindWrongRefusal(device, player);
        return problem is var (summary, detail)
            ? new(Property.Liveness, summary, $"{device.Name} in '{device.WorldName}': {detail}")
            : null;
    }

    private static bool IsMatch(string room) => room.StartsWith(RoomSetup.MatchPrefix, StringComparison.Ordinal);

    /// <summary>A player whom the next zone has refused stays in one that does not know its surroundings.</summary>
    private static bool IsStranded(WorldAuthority world, PeerId player) =>
        world.Transactor.Zone is { } zone
        && zone.CellOf(world.Transactor.Simulation.Avatars.Find(player)) is { } cell
        && zone.Map.Outside(zone.Map.Here, cell) > 1
        && HasKeepsake(world, player);

    private static bool HasKeepsake(WorldAuthority world, PeerId player) =>
        ServerRows.In<Mischief.Keepsake>(world.Transactor.Db).Any(keepsake => keepsake.Player == player);

    private static (string, string)? Compare<TRow>(
        IEnumerable<TRow> seen,
        IEnumerable<TRow> allowed,
        Func<TRow, bool> isRequired
    )
    {
        var (has, rows) = (seen.ToHashSet(), allowed.ToHashSet());
        if (has.Except(rows).FirstOrDefault() is { } wrong)
        {
            var detail = $"{wrong}, but not one of:\n{string.Join('\n', rows.Except(has))}";
            return ($"a client has a {typeof(TRow).Name} that its server has not", detail);
        }

        if (rows.Where(isRequired).Except(has).FirstOrDefault() is { } missing)
            return ($"a client lacks a {typeof(TRow).Name}", $"{missing}");
        return null;
    }

    /// <summary>An honest client is refused only for a reason that the game or its own player has given.</summary>
    private (string, string)? FindWrongRefusal(HonestDevice device, TestPlayer player)
    {
        var refusal = player.ClientCore.ServerRefusal;
        var isRight = refusal?.Code switch
        {
            RefusalCode.Replaced or RefusalCode.RoomLocked or RefusalCode.RoomClosed => true,
            RefusalCode.VersionMismatch => device.Release != ((MatrixGame)test.NewGame()).Release,
            RefusalCode.SignedOut => admin.SignedOut.Contains(device.Id),
            RefusalCode.Removed => refusal.Text.EndsWith(Mischief.Reason, StringComparison.Ordinal),
            RefusalCode.RoomNotFound => player.ClientCore.IsSpectator || server.HasEnded(device.Room),
            RefusalCode.Rejected => player.ClientCore.IsSpectator || IsMatch(device.Room),
            RefusalCode.Overloaded => IsFull(device, player.ClientCore.IsSpectator),
            _ => false,
        };
        return isRight ? null : ($"a client stays out with {refusal?.Code}", refusal?.Text ?? "");
    }

    private bool IsFull(HonestDevice device, bool isSpectator)
    {
        // A match has its own number of seats, and reserves them.
        if (IsMatch(device.Room))
            return true;
        var world = test.World(device.WorldName);
        var taken = world.Sessions.All.Count(session => session.IsSpectator == isSpectator);
        return taken >= (isSpectator ? world.Settings.SpectatorsMax : test.NewGame().PlayersMax);
    }

    private (string, string)? FindDisagreement(HonestDevice device, TestPlayer player)
    {
        var world = test.World(device.WorldName);
        var isSpectator = player.ClientCore.IsSpectator;
        if (world.Sessions.Find(device.Id)?.Connection is null)
            return ("a connected client has no session", "");
        if (player.ClientCore.Cache.PendingCount > 0)
            return ("a call is never answered", "");
        if (player.Prediction.Level < player.Prediction.Limit)
            return ("a client predicts more than it can", player.Prediction.Problem!);
        if ((isSpectator && features.Has(Features.DelayedSpectators)) || IsStranded(world, device.Id))
            return null;
        if (isSpectator && FindCameraZone(player, world) is { } zone)
            return MayStay(device, world, zone) ? null : ("a spectator is not in the zone of its camera", zone);
        return FindWrongRow(device, player, world)
            ?? FindWrongLeaderboard(device)
            ?? (isSpectator ? null : FindWrongPosition(device, player, world))
            ?? FindWrongNeighbour(device, player, world);
    }

    /// <summary>The name of the zone to which a spectator's camera has moved; null if it is still here.</summary>
    private static string? FindCameraZone(TestPlayer spectator, WorldAuthority world)
    {
        var cell = Cell.Of(spectator.Position, world.Settings.Motion.IsFlat);
        if (world.Transactor.Zone?.Map is not { } map || map.Outside(map.Here, cell) <= 1)
            return null;
        return map.Of(cell) == default ? "" : map.Of(cell).ToString();
    }

    /// <summary>Whether the zone that a spectator looks at does not exist, is full, or refuses its rows.</summary>
    private bool MayStay(HonestDevice spectator, WorldAuthority world, string zone) =>
        !test.Stored.Contains(zone)
        || test.World(zone).Parts.Room.Spectators >= world.Settings.SpectatorsMax
        || HasKeepsake(world, spectator.Id);

    private (string, string)? FindWrongLeaderboard(HonestDevice device)
    {
        if (device.Leaderboard is not { } board)
            return null;
        var scores = server.Shared<Bank.Wallet>().Select(wallet => (double)wallet.Coins).OrderDescending().ToArray();
        var own = server.Shared<Bank.Wallet>().FirstOrDefault(wallet => wallet.Player == device.Id);
        var isRight =
            board.IsLoaded
            && board.Count == scores.Length
            && board.Top.Select(entry => entry.Score).SequenceEqual(scores.Take(HonestDevice.LeaderboardTop))
            && board.Own?.Rank == (own is null ? null : 1 + scores.Count(score => score > own.Coins));
        return isRight ? null : ("a leaderboard is wrong", $"{string.Join(", ", board.Top)} of {board.Count}");
    }

    private (string, string)? FindWrongRow(HonestDevice device, TestPlayer player, WorldAuthority world)
    {
        var (client, db) = (player.ClientCore.Cache.Db, world.Transactor.Db);
        var confidants = ServerRows.In<Secrets.Confidant>(db).ToDictionary(one => one.Author, one => one.Reader);
        var cards = ServerRows.In<Secrets.Card>(db).Where(card => device.IsOwn(card.Player));
        var letters = ServerRows
            .In<Secrets.Letter>(db)
            .Where(letter => device.IsOwn(confidants.GetValueOrDefault(letter.Author)));
        var briefings = ServerRows
            .In<Secrets.Briefing>(db)
            .Where(briefing => device.IsOwn(briefing.Player) && Secrets.TeamOf(briefing.Player) is not null);
        var rumours = ServerRows.In<Secrets.Rumour>(db).Where(rumour => device.IsOwn(rumour.Player));
        var flock = ServerRows.In<Flocks.Sheep>(db).ToDictionary(sheep => sheep.Id);
        var crates = ServerRows.In<Crates.Crate>(db).ToDictionary(crate => crate.Token);
        var homes = server.Owned<Economy.Purse>().Where(one => ServerRows.RoomOf(one.World) == device.Room);
        var sights = SightsOf(device, player, world);
        return Whole<Economy.Purse>()
            ?? Whole<Economy.Receipt>()
            ?? Whole<Timers.Deposit>()
            ?? Whole<Visits.Visitor>()
            ?? Whole<Sparks.Flare>()
            ?? Whole<Press.Bulletin>()
            ?? Whole<Lottery.Lot>()
            ?? Whole<SecondArchive.SecondAlbum>()
            ?? Compare(device.Draw(), ServerRows.In<Sparks.Flare>(db), _ => true)
            ?? Compare(ServerRows.In<Flocks.Sheep>(client).Select(Unrounded), flock.Values, sheep => IsNear(sheep.At))
            // Only a body at rest is exact.
            ?? Compare(ServerRows.In<Crates.Crate>(client).Where(IsAtRest), crates.Values, _ => false)
            ?? Part<Economy.Pile>(pile => IsNear(pile.At))
            ?? Part<Flocks.Blade>(blade => IsNear(blade.At))
            ?? Part<Foragers.Berry>(berry => IsNear(berry.At))
            ?? Part<Timers.Tree>(tree => IsNear(tree.At))
            ?? Part<Optics.Bubble>(one => sights.Exists(by => by.SeesRow(one.At, WorldLimits.RangeDefault, one.Radius)))
            ?? Resting<Pawns.Hero>(hero => hero.Player, hero => hero.At)
            ?? Resting<Pawns.Cart>(cart => cart.Driver, cart => cart.At)
            ?? Part<Badges.Badge>(badge => IsSeated(badge.Player) || IsNeighbour(badge.Player))
            ?? Seen(cards.Select(card => card with { Back = "" }), card => IsSeated(card.Player))
            ?? Seen(letters, letter => IsSeated(confidants[letter.Author]))
            ?? Seen(briefings, briefing => IsFirstSeat(briefing.Player))
            ?? Seen(rumours, rumour => IsSeated(rumour.Player))
            ?? Seen(server.Shared<Bank.Wallet>(), wallet => IsSeated(wallet.Player))
            ?? Seen(server.Shared<Bank.Jackpot>(), _ => true)
            // A zone's copies of its neighbours' rows.
            ?? Seen(homes.Select(one => one.Row), purse => IsNeighbour(purse.Player));

        (string, string)? Whole<TRow>()
            where TRow : class, IFlatTable<TRow> => Part<TRow>(_ => true);

        (string, string)? Part<TRow>(Func<TRow, bool> isRequired)
            where TRow : class, IFlatTable<TRow> => Seen(ServerRows.In<TRow>(db), isRequired);

        (string, string)? Seen<TRow>(IEnumerable<TRow> allowed, Func<TRow, bool> isRequired)
            where TRow : class, IFlatTable<TRow> => Compare(ServerRows.In<TRow>(client), allowed, isRequired);

        // Bots never stand still. A seat's row that is out of range comes only with the corrections of its prediction.
        (string, string)? Resting<TRow>(Func<TRow, PeerId> seatOf, Func<TRow, Position> placeOf)
            where TRow : class, IFlatTable<TRow> =>
            Compare(
                ServerRows.In<TRow>(client).Where(row => BotSeats.Find(db, seatOf(row)) is null),
                ServerRows.In<TRow>(db),
                row =>
                    (IsFirstSeat(seatOf(row)) && player.ClientCore.Cache.Predictor.IsOn)
                    || (IsSeated(seatOf(row)) && IsNear(placeOf(row)))
            );

        // A client's extrapolation may be off by one step, and is rounded.
        Flocks.Sheep Unrounded(Flocks.Sheep seen) =>
            flock.GetValueOrDefault(seen.Id) is { } exact && seen.At.DistanceTo(exact.At) < 3 * Flocks.Precision
                ? seen with
                {
                    At = exact.At,
                }
                : seen;

        bool IsAtRest(Crates.Crate seen) => crates.GetValueOrDefault(seen.Token) is not { Body.IsAsleep: false };

        bool IsSeated(PeerId seat) =>
            !player.ClientCore.IsSpectator
            && (seat == device.Id || player.ClientCore.Seats.Joined.Any(joined => joined.Id == seat));

        // Team rules follow the first seat.
        bool IsFirstSeat(PeerId seat) => seat == device.Id && IsSeated(seat);

        bool IsNeighbour(PeerId other) => player.ClientCore.FindNeighbour(other) is not null;

        bool IsNear(Position at) =>
            !features.Has(Features.Motion) || sights.Exists(by => by.SeesRow(at, Economy.PileRange, radius: 0));
    }

    private List<SeatSight> SightsOf(HonestDevice device, TestPlayer player, WorldAuthority world)
    {
        var lenses = ServerRows.In<Optics.Lens>(world.Transactor.Db).ToDictionary(lens => lens.Player);
        List<SeatSight> sights = [new(player.Position, lenses.GetValueOrDefault(device.Id))];
        foreach (var seat in player.ClientCore.Seats.Joined)
        {
            if (test.PositionOf(seat.Id, device.WorldName) is { } at)
                sights.Add(new(at, lenses.GetValueOrDefault(seat.Id)));
        }

        return sights;
    }

    private (string, string)? FindWrongPosition(HonestDevice device, TestPlayer player, WorldAuthority world)
    {
        if (!features.Has(Features.Motion))
            return null;
        var own = test.PositionOf(device.Id, device.WorldName);
        if (own is not { } here || player.Position.DistanceTo(here) > PositionErrorMax)
            return ("a client is not where its server has it", $"at {player.Position} instead of {own}");
        return null;
    }

    private (string, string)? FindWrongNeighbour(HonestDevice device, TestPlayer player, WorldAuthority world)
    {
        if (!features.Has(Features.Motion))
            return null;
        var (here, sights) = (player.Position, SightsOf(device, player, world));
        foreach (var (name, home) in server.Worlds.Where(one => ServerRows.RoomOf(one.Name) == device.Room))
        {
            var others = home.Sessions.All.Where(one => one is { IsSpectator: false, Connection: not null });
            foreach (var other in others.Select(session => session.Peer).Where(other => !device.IsOwn(other)))
            {
                var there = test.PositionOf(other, name).GetValueOrDefault();
                var seen = player.PositionOf(other);
                if (seen is null && IsInSight(sights, other, there) && !IsStranded(home, other))
                    return ("a client does not see a player near it", $"{other} at {there}, from {here}");
                if (seen?.DistanceTo(there) > PositionErrorMax)
                    return ("a client sees a player in the wrong place", $"{other} at {seen} instead of {there}");
            }

            // Bots never stand still, so only their presence is compared.
            foreach (
                var bot in (home.Parts.Bots?.Bodies ?? []).Select(body => body.Id).Where(bot => !device.IsOwn(bot))
            )
            {
                var there = test.PositionOf(bot, name).GetValueOrDefault();
                if (player.PositionOf(bot) is null && IsInSight(sights, bot, there) && !IsStranded(home, bot))
                    return ("a client does not see a bot near it", $"{bot} at {there}, from {here}");
            }
        }

        return FindGhost(player, world);
    }

    private (string, string)? FindGhost(TestPlayer player, WorldAuthority world) =>
        player.ClientCore.Neighbours.FirstOrDefault(one => world.Transactor.Simulation.Avatars.Find(one.Peer).IsEmpty)
            is { } gone
        && !features.Has(Features.Rollback)
            ? ("a client sees a player who has gone", $"{gone.Peer}")
            : null;

    private bool IsInSight(List<SeatSight> sights, PeerId other, Position there) =>
        features.Has(Features.Fog)
            ? !MatrixGame.IsCloaked(other) && sights.Exists(by => by.SeesBody(there, MatrixGame.Sight / 2))
            : sights.Exists(by => by.SeesBody(there, MatrixGame.Sight));
}
