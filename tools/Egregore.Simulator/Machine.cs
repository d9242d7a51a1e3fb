using System.Runtime.InteropServices;
using Egregore.Server;
using Egregore.Server.Core;
using Egregore.Server.Core.Zones;
using Egregore.Testing;
using Egregore.World.Journal;
using Microsoft.Extensions.Logging;

namespace Egregore.Simulator;

/// <summary>The server's machine, with the faults of its process, its disk and the network between its zones.</summary>
internal sealed class Machine
{
    private const int GroupsInFlightMax = 2;
    private const int WriteWaitMsMax = 500;
    private const int BusyPortDelayMs = 4;

    private readonly Dictionary<string, ulong> _requestedSnapshots = [];
    private readonly RunLog _log;
    private readonly DeterministicRandom _random;
    private int _release = 1;
    private double _commitMs;
    private double _sharedCommitMs;
    private int _writes;

    public Machine(ulong seed, Features features, Courier courier, RunLog log)
    {
        _log = log;
        _random = new DeterministicRandom(~seed);
        _commitMs = _random.Pick([1, 1, 20, 100]);
        _sharedCommitMs = _random.Pick([1, 1, 20]);
        Overseas = features.Has(Features.Regions) ? new Overseas(seed, features, log) : null;
        var options = new TestWorldOptions
        {
            Region = Overseas?.Other,
            Server = OptionsOf(features),
            ChecksDeterminism = features.Has(Features.Rollback) && _random.Chance(1, 4),
            IsPublic = features.Has(Features.PublicServer),
            Services = courier,
            HasStatistics = true,
            DatagramDelayMs = seed % 2 == 0 ? BusyPortDelayMs : 0,
        };
        World = new TestWorld(() => new MatrixGame { Features = features, Release = _release }, seed, options)
        {
            ExpectsExceptions = true,
            Disk = Write,
            ZoneLine = Carry,
            WorldFaulted = OnWorldFaulted,
            MainEnded = () => World!.Server?.ForgetMain(),
        };
        World.Logger.Logged = OnLogged;
        OnStarted();
    }

    public TestWorld World { get; }

    /// <summary>Null in a game without regions.</summary>
    public Overseas? Overseas { get; }

    /// <summary>How often the server or one of its worlds has started anew, which refills rate limits.</summary>
    public int Starts { get; private set; }

    /// <summary>When the last of these starts happened.</summary>
    public long StartedMs { get; private set; }

    /// <summary>The percentage of writes that fail.</summary>
    public int FailingWritesPercent { get; set; }

    /// <summary>The number of writes until one world loses its node; 0 for never.</summary>
    public int WritesUntilFailover { get; set; }

    /// <summary>The percentage of the messages between zones that are late or lost.</summary>
    public int ZoneFaultsPercent { get; set; }

    private VirtualServer Server => World.Server!;

    public void SetCommitTime(double ms) => Server.JournalScheduler.DelayMs = _commitMs = ms;

    public void SetSharedCommitTime(double ms) => Server.SharedScheduler.DelayMs = _sharedCommitMs = ms;

    public void SetLoad(int percent) => Server.Scheduler.LoadPercent = percent;

    /// <summary>Like a real server, it asks only where the journal has grown since the last snapshot.</summary>
    public void RequestSnapshots()
    {
        foreach (var name in World.Stored.Where(Server.IsRunning))
        {
            var journal = World.World(name).Transactor.Journal;
            var newest = Math.Max(_requestedSnapshots.GetValueOrDefault(name), World.Journal(name).Snapshots()[0]);
            if (journal.NextGroup <= newest)
                continue;
            _requestedSnapshots[name] = journal.NextGroup + GroupsInFlightMax;
            journal.RequestSnapshot();
        }
    }

    /// <param name="kill">Whether transactions that are not durable yet are lost.</param>
    /// <param name="downSeconds">How long the server stays down.</param>
    /// <param name="isDeploy">Whether the game's second release starts.</param>
    public void Restart(bool kill, double downSeconds, bool isDeploy = false)
    {
        World.StopServer(kill);
        RepairDisk();
        World.Advance(downSeconds);
        _release = isDeploy ? 2 : _release;
        World.StartServer();
        OnStarted();
    }

    /// <summary>Kills the server, and leaves it down for minutes or hours.</summary>
    public void StayDown(TimeSpan time)
    {
        World.StopServer(kill: true);
        RepairDisk();
        World.Skip(time);
        World.StartServer();
        OnStarted();
    }

    /// <summary>
    /// Flips a bit in a stored group while the server is down, and starts it. If the world stays closed, as it must,
    /// the operator restores the journal.
    /// </summary>
    public void Damage(DeterministicRandom random)
    {
        World.StopServer(kill: random.Chance(1, 2));
        RepairDisk();
        var name = random.Pick(World.Stored);
        var journal = World.Journal(name);
        StoredGroup[] groups = journal.Snapshots() is [var newest, ..] ? [.. journal.ReadGroups(newest)] : [];
        var bytes = groups is [] ? new byte[1] : MemoryMarshal.AsMemory(random.Pick(groups).Bytes);
        var at = random.Next(bytes.Length);
        bytes.Span[at] ^= 1;
        StartWithLoss(name, repair: () => bytes.Span[at] ^= 1);
    }

    /// <summary>
    /// The database falls back to a standby that lacks a world's last groups, and no node has them. If that world stays
    /// closed, as it must, the operator brings the groups back.
    /// </summary>
    public void FallBack(DeterministicRandom random)
    {
        World.StopServer(kill: true);
        RepairDisk();
        var name = random.Pick(World.Stored);
        var journal = World.Journal(name);
        var whole = new JournalCopy(journal);
        whole.WriteTo(journal, lostGroups: random.Next(1, 6));
        journal.Doubt = "the database has fallen back";
        StartWithLoss(name, repair: () => whole.WriteTo(journal));
    }

    public void Restore(Backup backup)
    {
        World.StopServer(kill: true);
        RepairDisk();
        backup.Restore();
        _requestedSnapshots.Clear();
        World.StartServer();
        OnStarted();
    }

    /// <summary>Kills the other region's server, and starts it with this one's release.</summary>
    public void KillOverseas() => Overseas!.Kill(_release);

    /// <summary>Kills the server right after a write, when other writes that belong to it may be missing.</summary>
    public void KillAfter(int writes)
    {
        var (target, giveUpMs) = (_writes + writes, World.NowMs + WriteWaitMsMax);
        World.AdvanceUntil(() => _writes >= target || World.NowMs >= giveUpMs);
        Restart(kill: true, downSeconds: 0);
    }

    public void Repair()
    {
        RepairDisk();
        ZoneFaultsPercent = 0;
        SetCommitTime(1);
        SetSharedCommitTime(1);
        SetLoad(0);
        Overseas?.Repair(_release);
    }

    public void RepairDisk()
    {
        World.IsDiskFull = false;
        FailingWritesPercent = 0;
        WritesUntilFailover = 0;
    }

    private static AuthorityOptions OptionsOf(Features features)
    {
        var options = new AuthorityOptions
        {
            DirectLinks = features.Has(Features.DirectLinks),
            LingerSeconds = 2,
            ZoneLoad = new() { BusySeconds = 1, CalmSeconds = 1 },
        };
        if (features.Has(Features.PublicServer))
        {
            options = options with
            {
                IceServers = ["stun:stun.example:3478", "turn:turn.example", "turns:[2001:db8::1]:443?transport=tcp"],
                TurnSecret = Secret.For(reader: default, token: 0),
            };
        }

        return features.Has(Features.TightBudgets)
            ? options with
            {
                RowBytesPerSecond = 4_096,
                ChatBytesPerSecond = 4_096,
            }
            : options;
    }

    /// <summary>If the world opens all the same, the checkers find what it has lost.</summary>
    private void StartWithLoss(string name, Action repair)
    {
        try
        {
            World.StartServer();
            World.World(name);
        }
        catch (JournalStoreException e) when (e.Loss is not null)
        {
            _log.Count("worlds closed by a loss");
            repair();
        }

        if (World.Server is null)
            World.StartServer();
        OnStarted();
    }

    private void CountStart()
    {
        Starts++;
        StartedMs = World.NowMs;
    }

    private void OnStarted()
    {
        // Virtual connections take no slots, and an address that holds all slots has no limits.
        Server.Services.Slots.Take(World.NextAddress());
        SetCommitTime(_commitMs);
        SetSharedCommitTime(_sharedCommitMs);
        CountStart();
    }

    private void Write(string journal, Action write)
    {
        _writes++;
        if (_random.Chance(FailingWritesPercent, 100))
        {
            _log.Count("failed writes");
            if (_writes % 2 == 0)
                throw new JournalStoreException("the disk has failed", damaged: false, full: true, new IOException());
            write();
            throw new JournalStoreException("the confirmation was lost") { MayBeStored = true };
        }

        var failsOver = journal != VirtualServer.SharedJournal && WritesUntilFailover > 0 && --WritesUntilFailover == 0;
        if (!failsOver || _random.Chance(1, 2))
            write();
        if (failsOver)
            throw new JournalStoreException("another node has taken the world") { IsTaken = true };
    }

    /// <summary>A sender that has given up cannot know whether its message arrives.</summary>
    private void Carry(Action<ZoneCallback> deliver, ZoneCallback done)
    {
        if (!_random.Chance(ZoneFaultsPercent, 100))
        {
            deliver(done);
            return;
        }

        _log.Count("faults between zones");
        var delayMs = _random.Next(1_500);
        switch (_random.Next(4))
        {
            case 0:
                World.Clock.After(delayMs, () => deliver(done));
                break;
            case 1:
                World.Clock.After(delayMs, () => done(null, "the request was lost"));
                break;
            case 2:
                done(null, "the request has timed out");
                World.Clock.After(delayMs, () => deliver((_, _) => { }));
                break;
            default:
                deliver((_, _) => World.Clock.After(delayMs, () => done(null, "the reply was lost")));
                break;
        }
    }

    /// <summary>A world may stop on purpose if its storage fails, or by a planted fault. It must open again.</summary>
    private void OnWorldFaulted(string world, Exception exception)
    {
        if (exception is JournalStoreException or PlantedFault)
        {
            _log.Count(exception is PlantedFault ? "worlds stopped by a message" : "worlds stopped by their storage");
            CountStart();
        }
        else
        {
            _log.Fail(Failure.Of(exception));
        }
    }

    /// <summary>The engine logs its own exceptions where it takes them for those of a game or a module.</summary>
    private void OnLogged(LogLevel level, Exception? exception)
    {
        var isExpected =
            exception is null or StepBudgetException or PlantedException or PlantedFault or JournalStoreException;
        if (level >= LogLevel.Error && !isExpected)
            _log.Fail(Failure.Of(exception!));
    }
}
