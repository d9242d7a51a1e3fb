using Egregore.Protocol;
using Egregore.Simulator.Devices;

namespace Egregore.Simulator;

/// <summary>One kind of step.</summary>
/// <param name="Weight">How often it is drawn, relative to the others.</param>
/// <param name="Play">Performs it.</param>
internal sealed record ScriptAction(int Weight, Action<Turn> Play)
{
    /// <summary>Only games with these features have it.</summary>
    public Features Needs { get; init; }

    /// <summary>Games with one of these features lack it.</summary>
    public Features Excludes { get; init; }

    /// <summary>Whether every script has it.</summary>
    public bool IsEssential { get; init; }
}

/// <summary>Everything that can happen in a script. No action knows of another, or of a particular bug.</summary>
internal static class Actions
{
    public static IReadOnlyList<ScriptAction> All { get; } =
    [.. Time(), .. Faults(), .. Operations(), .. Messages(), .. Calls()];

    private static ScriptAction[] Time() =>
        [
            new(50, turn => turn.Stage.Wait(turn.Random.Next(60) / 1_000.0)) { IsEssential = true },
            new(16, turn => turn.Stage.Wait(turn.Random.Next(600) / 1_000.0)) { IsEssential = true },
            new(2, turn => turn.Stage.Wait(turn.Random.Pick([2, 4, 4, 4, 12]))),
        ];

    private static ScriptAction[] Faults() =>
        [
            Fault(2, "kill", turn => turn.Machine.Restart(kill: true, turn.Number(0, 2))),
            Fault(3, "kill after writes", turn => turn.Machine.KillAfter(turn.Number(1, 4))),
            Fault(1, "stop and start", turn => turn.Machine.Restart(kill: false, turn.Number(0, 4))),
            Fault(1, "deploy", turn => turn.Machine.Restart(turn.Flip(), downSeconds: 1, isDeploy: true)),
            Fault(1, "damage a journal", turn => turn.Machine.Damage(turn.Random)),
            Fault(1, "fall back to a standby", turn => turn.Machine.FallBack(turn.Random)),
            Fault(
                3,
                "stay down for",
                turn => turn.Machine.StayDown(turn.Duration(TimeSpan.FromHours(2))),
                Features.Months
            ),
            Fault(2, "let time pass", turn => turn.Stage.Skip(turn.Duration(TimeSpan.FromDays(300))), Features.Months),
            Fault(1, "fill the disk", turn => turn.Stage.World.IsDiskFull = true),
            Fault(1, "fail some writes", turn => turn.Machine.FailingWritesPercent = turn.Number(1, 50)),
            Fault(2, "fail over after writes", turn => turn.Machine.WritesUntilFailover = turn.Number(1, 8)),
            Fault(5, "repair the disk", turn => turn.Machine.RepairDisk()) with
            {
                IsEssential = true,
            },
            Fault(3, "commit in ms", turn => turn.Machine.SetCommitTime(turn.Number(1, 150))),
            Fault(2, "commit shared rows in ms", turn => turn.Machine.SetSharedCommitTime(turn.Number(1, 150))),
            Fault(2, "write snapshots", turn => turn.Machine.RequestSnapshots()),
            Fault(1, "set the load", turn => turn.Machine.SetLoad(turn.Number(0, 1) * 100)),
            Fault(
                2,
                "cut the regions apart",
                turn => turn.Machine.Overseas!.SetCut(turn.Number(0, 2) == 0),
                Features.Regions
            ),
            Fault(
                1,
                "delay messages between regions by ms",
                turn => turn.Machine.Overseas!.SetJitter(turn.Number(0, 1) * 4_000),
                Features.Regions
            ),
            Fault(1, "kill the other region", turn => turn.Machine.KillOverseas(), Features.Regions),
            Fault(
                12,
                "wire coins in the other region",
                turn => turn.Machine.Overseas!.Call(Bank.Calls.Wire(turn.Player(), turn.Player(), turn.Flip())),
                Features.Regions
            ),
            Fault(2, "disturb zones", turn => turn.Machine.ZoneFaultsPercent = turn.Number(0, 2) * 20, Features.Zones),
            Fault(
                1,
                "fail effects",
                turn => turn.Stage.Courier.FailuresPercent = turn.Number(0, 2) * 50,
                Features.Effects
            ),
            Fault(
                2,
                "deploy",
                turn => turn.Machine.Restart(turn.Flip(), downSeconds: 0, isDeploy: true),
                Features.Migrations
            ),
        ];

    private static ScriptAction[] Operations() =>
        [
            Fault(2, "operator: call", turn => turn.Operator.Call(turn.Room(), repeatMs: turn.Number(0, 3_000))),
            Fault(1, "operator: end a room", turn => turn.Operator.EndRoom(turn.Room()), Features.Months),
            Fault(3, "operator: back up", turn => turn.Stage.BackUp(), Features.Backups),
            Fault(2, "operator: restore", turn => turn.Stage.Restore(), Features.Backups),
            Fault(1, "operator: dry run", turn => turn.Operator.PreviewOtherRelease()),
            Fault(1, "operator: ban or mute", turn =>
                turn.Operator.Sanction(turn.Player(), turn.Flip(), turn.Number(0, 2))
            ),
            Fault(2, "operator: appeal", turn => turn.Operator.HearAppeal(turn.Attacker(), turn.Flip())),
            Fault(1, "operator: retry effects", turn => turn.Operator.RetryEffects(), Features.Effects),
            Fault(
                4,
                "operator: role",
                turn => turn.Operator.SetRole(turn.Actor(), turn.Number(0, 2) > 0),
                Features.Accounts
            ),
            Fault(
                4,
                "operator: party",
                turn => turn.Operator.SetInParty(turn.Actor(), turn.Number(0, 2) > 0),
                Features.Accounts | Features.Rooms
            ),
            Fault(1, "operator: sign out", SignOut, Features.Accounts),
        ];

    private static ScriptAction[] Messages() =>
        [
            new(3, turn => Join(turn, turn.Room())),
            Message(4, turn => turn.Device.Search(turn.Random), Features.Rooms),
            new(1, SearchTogether) { Needs = Features.Rooms },
            Message(4, turn => turn.Device.Leave(mayReturn: false)),
            Message(3, turn => turn.Device.Leave(mayReturn: true)),
            Message(3, turn => turn.Device.Cut(turn.Random)),
            Message(3, turn => turn.Device.ChangeLine(turn.Random)),
            Message(20, turn => turn.Device.Move(turn.Random), Features.Motion),
            Message(5, turn => turn.Device.AddSeat(turn.Random.Next(1, MatrixGame.SeatsMax)), Features.LocalSeats),
            Message(2, turn => turn.Device.RemoveSeat(turn.Random.Next(1, MatrixGame.SeatsMax)), Features.LocalSeats),
            Message(10, turn => turn.Device.Predict(turn.Random.Pick(Enum.GetValues<PredictionLevel>()))),
            Message(
                4,
                turn => (turn.Device as HonestDevice)?.SlowDown(turn.Random.Pick([0, 0, 60, 200, 1_000])),
                Features.Rollback
            ),
            Message(3, turn => (turn.Device as HonestDevice)?.Miscompute(), Features.Motion),
            Message(4, turn => (turn.Device as HonestDevice)?.RemoveKernels(), Features.Rollback | Features.Physics),
            Message(2, Crowd, Features.LargeRooms) with
            {
                IsEssential = true,
            },
            Message(2, turn => turn.Device.RequestReplay((uint)turn.Random.Next(20)), Features.Replays),
            Message(3, turn => turn.Device.LookAt(turn.Place()), Features.Spectators),
            Message(2, turn => turn.Device.Consent(turn.Flip())),
            Message(2, turn => turn.Device.Say()),
            Message(4, turn => turn.Device.SendToRadio(), Features.WorldModules),
            Message(5, turn => (turn.Device as HonestDevice)?.ToggleLeaderboard(), Features.SharedTables),
            Message(4, SaveOrLoad, Features.Saves),
            Message(12, turn => (turn.Device as HostileDevice)?.Send(HostileMessages.Draw(turn))),
            new(2, Flood),
        ];

    private static ScriptAction[] Calls() =>
        [
            Call(12, (turn, token) => Economy.Calls.Give(token, turn.Player(), turn.Number(1, 30))) with
            {
                IsEssential = true,
            },
            Call(4, (turn, token) => Economy.Calls.GiveIfLocal(token, turn.Player(), turn.Number(1, 30))),
            Call(4, (turn, token) => Economy.Calls.Bury(token, turn.Place(), turn.Number(1, 30))),
            Call(4, (turn, token) => Economy.Calls.Dig(token, turn.TokenOf("bury"))),
            Call(2, (turn, token) => Economy.Calls.Survey(token, turn.Place(), turn.Place())),
            Call(5, (turn, token) => Timers.Calls.Lend(token, turn.Number(1, 30), turn.Number(0, 6_000))),
            Call(
                3,
                (turn, token) => Timers.Calls.Bequeath(token, turn.Number(1, 30), turn.Number(0, 6_000)),
                Features.Zones
            ),
            Call(2, (turn, token) => Timers.Calls.Withdraw(token, turn.TokenOf("lend"))),
            Call(3, (turn, token) => Timers.Calls.Plant(token, turn.Place(), turn.Number(0, 6_000))),
            Call(1, (turn, token) => Mischief.Calls.Fail(token, turn.Flip())),
            Call(2, (turn, token) => Mischief.Calls.Expel(token, turn.Player(), turn.Number(0, 5))),
            Call(2, (turn, token) => Mischief.Calls.Upload(token, new byte[turn.Number(1, 20_000)])),
            Call(6, (turn, token) => Mischief.Calls.Keep(token, turn.Number(0, 3) > 0), Features.Zones),
            Call(10, (turn, token) => Walkers.Calls.Go(token, turn.Place()), Features.Motion),
            Call(3, (turn, token) => Walkers.Calls.Send(token, turn.Player(), turn.Place()), Features.Motion),
            Call(3, (turn, token) => Walkers.Calls.Dash(token, turn.Number(-20, 20)), Features.Motion),
            Call(3, (turn, token) => Pawns.Calls.Park(token, turn.Place()), Features.ControlledRows),
            Call(
                4,
                (turn, token) => Pawns.Calls.Hand(token, turn.TokenOf("park"), turn.Player()),
                Features.ControlledRows
            ),
            Call(5, (turn, token) => Secrets.Calls.Deal(token, turn.Player()), Features.HiddenRows),
            Call(
                4,
                (turn, token) => Secrets.Calls.Pass(token, turn.TokenOf("deal"), turn.Player()),
                Features.HiddenRows
            ),
            Call(4, (turn, token) => Secrets.Calls.Confide(token, turn.Player()), Features.HiddenRows),
            Call(
                6,
                (turn, token) => Press.Calls.Announce(token, Secret.NewsAt(turn.Stage.World.NowMs)),
                Features.Spectators
            ),
            Call(4, (_, token) => Badges.Calls.Shine(token), Features.NearbyRows),
            Call(
                8,
                (turn, token) => Optics.Calls.Zoom(token, turn.Player(), turn.Number(-10, 70), turn.Number(0, 70)),
                Features.Sights
            ),
            Call(2, (turn, token) => Optics.Calls.Gaze(token, turn.Place()), Features.Sights),
            Call(8, (turn, token) => Optics.Calls.Blow(token, turn.Place(), 1 << turn.Number(0, 9)), Features.Sights),
            Call(
                5,
                (turn, token) => Optics.Calls.Resize(token, turn.TokenOf("blow"), turn.Place(), 1 << turn.Number(0, 9)),
                Features.Sights
            ),
            Call(2, (turn, token) => Optics.Calls.Poke(token, turn.Place()), Features.Sights),
            Call(8, (turn, token) => Foragers.Calls.Scatter(token, turn.Number(1, 8)), Features.SeatRules),
            Call(8, (_, token) => Darters.Calls.Arm(token), Darters.Needs),
            Call(4, (turn, token) => Sparks.Calls.Spark(token, turn.Number(0, 40)), Features.FastRows),
            Call(
                6,
                (turn, token) => Bank.Calls.Transfer(token, turn.Player(), turn.Number(-20, 20)),
                Features.SharedTables
            ),
            Call(3, (turn, token) => Bank.Calls.Bet(token, turn.Number(-20, 20)), Features.SharedTables),
            Call(3, (turn, token) => Bank.Calls.Promise(token, turn.Number(0, 3_000)), Features.SharedTables),
            Call(3, (turn, token) => Bank.Calls.Boast(token, turn.Number(-5, 5)), Features.SharedTables),
            Call(3, (turn, token) => Referee.Calls.Rule(token, turn.Number(0, 11)), Features.Rooms),
            Call(8, (turn, token) => Seasons.Calls.Wage(token, turn.Number(1, 30)), Features.Months),
            Call(2, (_, token) => Seasons.Calls.Adjourn(token), Features.Months),
            Call(3, (turn, token) => Seasons.Calls.Preserve(token, turn.Number(0, 3) > 0), Features.Months),
            Call(
                8,
                (turn, token) => Seasons.Calls.Climb(token, turn.Number(2, 6), Delay(turn), turn.Flip()),
                Features.Months
            ),
            Call(
                6,
                (turn, token) => Seasons.Calls.Soar(token, turn.Number(4, 10), turn.Number(1_000, 60_000)),
                Features.Months
            ),
            Call(3, (turn, token) => Seasons.Calls.Appoint(token, Delay(turn)), Features.Months),
            Call(2, (_, token) => Robots.Calls.Hire(token), Features.Bots),
            Call(2, (turn, token) => Robots.Calls.Fire(token, turn.Player()), Features.Bots),
            Call(3, (turn, token) => Crates.Calls.Toss(token, turn.Place()), Features.Physics),
            Call(2, (turn, token) => Traders.Calls.Summon(token, turn.Place()), Features.Npcs),
            Call(1, (turn, token) => Traders.Calls.Dismiss(token, turn.Player()), Features.Npcs),
            Call(6, (turn, token) => Post.Calls.Ship(token, turn.Flip()), Features.Effects),
            Call(4, (_, token) => Passports.Calls.Proclaim(token), Features.Accounts),
            Call(6, (turn, token) => Snipers.Calls.Shoot(token, turn.Player()), Features.LagCompensation),
            Call(3, (_, token) => Lottery.Calls.Buy(token), Features.AutoKeys),
            Call(3, (turn, token) => Flocks.Calls.Herd(token, turn.Number(0, 20)), Features.Crowds),
            Call(4, (_, token) => Flocks.Calls.Sow(token), Features.Crowds) with
            {
                Excludes = Features.TightBudgets,
                IsEssential = true,
            },
            Call(8, (turn, token) => FirstArchive.Calls.Archive(token, turn.Number(0, 6_000)), Features.Migrations),
        ];

    private static ScriptAction Fault(int weight, string name, Action<Turn> play, Features needs = Features.None) =>
        new(weight, turn =>
        {
            var line = turn.Stage.Log.Story.Count;
            turn.Stage.Log.Tell(name);
            turn.Stage.Log.Count(name);
            play(turn);
            turn.Stage.Log.Story[line] = $"{name} {turn.Drawn}";
        }) { Needs = needs };

    /// <summary>A device that is not in the game joins it instead.</summary>
    private static ScriptAction Message(int weight, Action<Turn> play, Features needs = Features.None) =>
        new(weight, turn =>
        {
            if (turn.Device.IsIn)
                play(turn);
            else
                Join(turn, turn.Room());
        }) { Needs = needs };

    private static ScriptAction Call(int weight, Func<Turn, long, ReducerCall> draw, Features needs = Features.None) =>
        Message(
            weight,
            turn =>
            {
                var token = turn.Stage.Ledger.NewToken();
                var call = draw(turn, token);
                turn.Device.Call(token, call, turn.Drawn, turn.Random);
            },
            needs
        );

    private static long Delay(Turn turn) => (long)turn.Duration(TimeSpan.FromDays(5)).TotalMilliseconds;

    private static void Join(Turn turn, string room)
    {
        var isSpectator = turn.Stage.Features.Has(Features.Spectators) && turn.Random.Chance(1, 6);
        turn.Device.Join(room, isSpectator, turn.Random);
    }

    /// <summary>Several devices search at once, some as parties whose members may disagree about their size.</summary>
    private static void SearchTogether(Turn turn)
    {
        var random = turn.Random;
        foreach (var device in turn.Stage.Devices.Where(_ => random.Chance(1, 2)))
        {
            var party = new MatchParty(random.Pick(["red-party", "blue-party"]), random.Pick([2, 2, 2, 3]));
            var seats = turn.Stage.Features.Has(Features.LocalSeats) && random.Chance(1, 4) ? 2 : 1;
            device.Search(random, random.Chance(1, 2) ? party : null, seats);
        }
    }

    /// <summary>The extras join the device's room. Those that are in move, and a few leave.</summary>
    private static void Crowd(Turn turn)
    {
        foreach (var extra in turn.Stage.Extras)
        {
            if (!extra.IsIn)
                extra.Join(turn.Device.Room, isSpectator: false, turn.Random);
            else if (turn.Random.Chance(1, 16))
                extra.Leave(mayReturn: turn.Random.Chance(1, 2));
            else
                extra.Move(turn.Random);
        }
    }

    /// <summary>A revoked key never plays again, so most of these steps do nothing.</summary>
    private static void SignOut(Turn turn)
    {
        if (turn.Number(0, 3) == 0)
            turn.Operator.SignOut(turn.Actor());
    }

    private static void SaveOrLoad(Turn turn)
    {
        var token = turn.Stage.Ledger.NewToken();
        turn.Device.Call(token, Referee.Calls.SaveRoom(token), arguments: "", turn.Random);
        if (turn.Device is not HonestDevice device || turn.Flip())
            return;
        turn.Stage.Wait(0.4);
        device.LoadSave();
    }

    /// <summary>All keys of the attacker's address repeat one message.</summary>
    private static void Flood(Turn turn)
    {
        var message = HostileMessages.DrawForFlood(turn);
        var rejoins = turn.Flip();
        foreach (var device in turn.Stage.HostileDevices.Where(device => device.IsIn))
            device.Flood(message, rejoins);
    }
}
