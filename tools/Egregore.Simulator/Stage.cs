using Egregore.Simulator.Checkers;
using Egregore.Simulator.Devices;
using Egregore.Testing;

namespace Egregore.Simulator;

/// <summary>The server and the devices of one run, with the checkers that watch them while it goes on.</summary>
internal sealed class Stage
{
    public const int DeviceCount = 8;

    private const int HonestKeys = 4;
    private const int SettleSeconds = 9;
    private const int ExtraCount = 17;
    private const string HostileAddress = "198.19.0.1";

    private readonly Game _limits;
    private (Backup Data, long[] Calls, int EndedRooms)? _backup;

    public Stage(ulong seed, Features features, RunLog log)
    {
        Features = features;
        Log = log;
        Ledger = new Ledger(log);
        Courier = new Courier(seed, Ledger, log);
        Machine = new Machine(seed, features, Courier, log);
        _limits = World.NewGame();
        EndedRooms = new EndedRooms(World, log);
        Operator = new Operator(World, Ledger, log);
        var extras = features.Has(Features.LargeRooms) ? ExtraCount : 0;
        var limits = new LimitChecker(Machine, DeviceCount + extras, log);
        var wiretap = new Wiretap(new SecretChecker(World, features, log), limits, log);
        var context = new DeviceContext(World, Ledger, wiretap, log);

        var honest = Enumerable.Range(0, HonestKeys).Select(i => NewHonest($"{(char)('A' + i)}", NewKey())).ToArray();
        // A second tab lets one player be in two rooms, or take over its own session.
        HonestDevice[] actors = [.. honest, NewHonest("A2", honest[0].Key)];
        Extras = [.. Enumerable.Range(1, extras).Select(number => NewHonest($"E{number}", NewKey()))];
        HonestDevices = [.. actors, .. Extras];
        HostileDevices = [.. "XYZ".Select(name => new HostileDevice($"{name}", NewKey(), HostileAddress, context))];
        limits.Attackers.UnionWith(HostileDevices.Select(device => device.Id));
        Devices = [.. actors, .. HostileDevices];
        Newcomer = NewHonest("N", NewKey());

        HonestDevice NewHonest(string name, Protocol.EcdsaP256 key) => new(name, key, features, context);

        Protocol.EcdsaP256 NewKey() => World.Random.NextKey();
    }

    public Features Features { get; }

    public RunLog Log { get; }

    public Machine Machine { get; }

    public Courier Courier { get; }

    public Operator Operator { get; }

    public TestWorld World => Machine.World;

    public Ledger Ledger { get; }

    public EndedRooms EndedRooms { get; }

    /// <summary>Those that steps choose from.</summary>
    public IReadOnlyList<Device> Devices { get; }

    /// <summary>Honest devices that fill a large room, and act only together.</summary>
    public IReadOnlyList<HonestDevice> Extras { get; }

    public IReadOnlyList<HonestDevice> HonestDevices { get; }

    /// <summary>They share one address.</summary>
    public IReadOnlyList<HostileDevice> HostileDevices { get; }

    private HonestDevice Newcomer { get; }

    public void Wait(double seconds)
    {
        Log.Tell(FormattableString.Invariant($"wait {seconds} s"));
        World.Advance(seconds);
        foreach (var device in HonestDevices)
        {
            device.ReportObservations();
            device.Draw();
        }

        foreach (var world in World.Server?.Running ?? [])
            Log.Fail(SessionChecker.CheckRunning(world) ?? SeatChecker.CheckRunning(world, _limits));
        CountCrossings();
    }

    /// <summary>Lets a long time pass without players, attackers or faults.</summary>
    public void Skip(TimeSpan time)
    {
        Machine.Repair();
        Courier.FailuresPercent = 0;
        // Floods and searches end within this time.
        World.Advance(SettleSeconds);
        foreach (var device in HostileDevices)
            device.Break();
        World.Skip(time);
    }

    public void BackUp() => _backup = (new Backup(World), Ledger.Acknowledged, EndedRooms.All.Count);

    /// <summary>Returns the game to the last backup, while its players stay and reconnect.</summary>
    public void Restore()
    {
        if (_backup is not var (data, calls, endedRooms))
            return;
        Log.Count("restores");
        Ledger.ForgetAllBut(calls);
        EndedRooms.All.RemoveRange(endedRooms, EndedRooms.All.Count - endedRooms);
        EndedRooms.Unrestored.UnionWith(World.Stored.Except(data.Worlds));
        Machine.Restore(data);
    }

    /// <summary>Repairs the machine and all lines. Attackers go away, and players stand still.</summary>
    public void EndFaults()
    {
        Machine.Repair();
        Courier.FailuresPercent = 0;
        foreach (var device in HostileDevices)
            device.Disconnect();
        foreach (var device in HonestDevices)
            device.Calm();
    }

    /// <summary>Every connected player makes a call that has to succeed, and so does a newcomer.</summary>
    public void PlayOnce()
    {
        // All seats of a rollback game's main world may be taken.
        Newcomer.Join(Features.Has(Features.Rollback) ? "fresh" : "", isSpectator: false, new DeterministicRandom(0));
        foreach (var device in HonestDevices.Where(device => device.IsPlaying).Append(Newcomer))
            device.Probe();
    }

    private void CountCrossings()
    {
        foreach (var world in World.Server?.Running.Where(world => world.Settings.HasZones) ?? [])
        {
            var db = world.Transactor.Db;
            foreach (var seat in world.Transactor.Zone!.Players.Known.Where(seat => BotSeats.IsLocal(db, seat)))
            {
                if (world.Parts.Room.IsSpectator(seat))
                    Log.Count("waits with a spectator from another zone");
                if (BotSeats.Find(db, seat) is { } bot)
                    Log.Count($"waits with a {(bot.IsStandIn ? "stand-in" : "bot")} from another zone");
            }
        }
    }

    /// <summary>A player's name in the story.</summary>
    public string NameOf(PeerId player)
    {
        var names =
            from device in Devices
            from seat in Enumerable.Range(0, MatrixGame.SeatsMax)
            where device.Id.LocalSeat(seat) == player
            select seat == 0 ? device.Name : $"{device.Name}/{seat}";
        return names.FirstOrDefault() ?? player.ToString()[..6];
    }
}
