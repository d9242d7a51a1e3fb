using Egregore.Effects;
using Egregore.Server.Core;
using Egregore.Server.Core.Effects;
using Egregore.Server.Core.Faults;
using Egregore.Server.Core.Identity;
using Egregore.Server.Core.Immunity;
using Egregore.Server.Core.Lifecycle;
using Egregore.Server.Core.Loop;
using Egregore.Server.Core.Shared;
using Egregore.Server.Core.Zones;
using Egregore.World;
using Egregore.World.Journal;
using Egregore.World.Zones;
using Microsoft.Extensions.Logging;

namespace Egregore.Testing;

/// <summary>One run of a server process: the main world, and the life of its rooms and zones.</summary>
internal sealed partial class VirtualServer : IZoneTransport, IRoomHost
{
    /// <summary>Names the shared tables in <see cref="TestWorld.Disk"/>; no room has this name.</summary>
    public const string SharedJournal = "(shared)";

    private const double CommitMs = 1;
    private const double ZoneLatencyMs = 0.5;

    private readonly TestWorld _test;
    private readonly VirtualRooms _store;
    private readonly string _gameName;
    private readonly int _playersMax;
    private WorldSupervisor? _main;

    public VirtualServer(TestWorld test, byte[]? reputations)
    {
        _test = test;
        Scheduler = new VirtualScheduler(test.Clock, delayMs: 0);
        JournalScheduler = new VirtualScheduler(test.Clock, CommitMs);
        SharedScheduler = new VirtualScheduler(test.Clock, CommitMs);
        var options = test.Options.Server;
        var reputation = new ReputationService(options);
        if (reputations is not null)
            reputation.Import(reputations);
        var services = test.Services;
        var config = new GameConfig(key => test.Config.TryGetValue(key, out var value) ? value : null);
        var game = test.NewGame();
        _gameName = game.Name;
        _playersMax = game.PlayersMax;
        var definition = Definition = GameBounds.Define(game, options);
        // Before the shared tables adopt the new schema: after a refusal, the previous release must still start.
        foreach (var name in test.Stored)
            CheckSchema(name);
        if (SharedData.IsUsedBy(definition) || SharedSchema.IsIn(test.SharedStore))
        {
            Shared = new SharedData(
                test.NewGame(),
                test.SharedStore,
                options,
                test.Clock,
                SharedScheduler,
                test.Logger
            );
            if (test.Options.Region is var (regions, name))
                Region = new VirtualRegion(regions, name, Shared, test.Logger);
        }
        Services = new AuthorityServices(
            options,
            test.Clock,
            test.Random,
            new Tickets(test.Clock, test.Random, new LoginKeys(test.Clock, test.Random)),
            reputation,
            new TrustSigner(test.ServerKey, reputation),
            new GameLayouts(definition),
            AuthorityServices.SlotsFor(options),
            this,
            new GameServices(
                test.GameLogger,
                new EffectEnvironment(test.Http.Start, test.Http.CreateHandler, config, services)
            ),
            services
        )
        {
            IsLocal = !test.Options.IsPublic,
            Accounts = game.AccountRules is null ? null : test.Accounts ??= new MemoryAccounts(test.Clock),
        };
        Port = new VirtualPort(test.Clock, test.Options.DatagramDelayMs);
        Services.Datagrams.Draining += _ => Port.Drain();
        _store = new VirtualRooms(test);
        Life = new RoomLife(this, _store, options, test.Clock, test.Logger);
        try
        {
            World("");
        }
        catch
        {
            Kill();
            throw;
        }

        foreach (var room in test.Stored.Where(name => name.Length > 0))
            _store.Find(room);
        After(0, Sweep);
    }

    public RoomLife Life { get; }

    public IRoomStore Store => _store;

    public AuthorityServices Services { get; }

    public VirtualPort Port { get; }

    /// <summary>The game's tables and reducers.</summary>
    public WorldDefinition Definition { get; }

    /// <summary>The worlds that are open, and are not restarting.</summary>
    public IEnumerable<WorldAuthority> Running =>
        Life.Rooms.Select(room => room.World).Prepend(_main?.World).OfType<WorldAuthority>();

    /// <summary>Null if the game has no shared tables.</summary>
    public SharedData? Shared { get; }

    /// <summary>Null unless the game has regions and shared tables.</summary>
    public VirtualRegion? Region { get; }

    /// <summary>Runs the loops of all its worlds.</summary>
    public VirtualScheduler Scheduler { get; }

    /// <summary>Runs the writers of all their journals.</summary>
    public VirtualScheduler JournalScheduler { get; }

    /// <summary>Runs the exchanges of the shared tables with their store.</summary>
    public VirtualScheduler SharedScheduler { get; }

    public string Node => "";

    bool IRoomHost.IsAlone => true;

    bool IRoomHost.IsDraining => false;

    EndedCalls IRoomHost.EndedCalls => _test.EndedCalls;

    /// <summary>Opens a world unless it is open. While it restarts, this is its newest instance.</summary>
    /// <param name="name">The name of a room or a zone; empty for the main world.</param>
    /// <exception cref="ArgumentException">The game has no rooms.</exception>
    public WorldAuthority World(string name)
    {
        if (name.Length == 0)
            return (_main ??= StartMain()).Latest;
        RequireRooms(name);
        Life.Wake(name);
        return Life.Find(name)!.Latest!;
    }

    /// <summary>Like <see cref="World"/>; null if it cannot open, is restarting, or is falling asleep.</summary>
    public WorldAuthority? TryOpen(string name)
    {
        // Waiting for it would run the clock from within one of its events.
        if (Life.Find(name) is { IsHeld: true, IsAwake: false, Latest.HasStopped: false })
            return null;
        try
        {
            World(name);
            return name.Length == 0 ? _main!.World : Life.Find(name)!.Visit();
        }
        catch (Exception e) when (e is JournalStoreException or EgregoreEnvironmentException && !IsInvalid(e))
        {
            return null;
        }

        bool IsInvalid(Exception e) => e is EgregoreEnvironmentException { Message: not WorldSupervisor.CannotRecover };
    }

    /// <summary>Creates a room unless it exists, as a request from an address does.</summary>
    /// <exception cref="ArgumentException">The game has no rooms.</exception>
    public RoomRefusal Create(string name, string address)
    {
        if (name.Length == 0 || RoomNames.IsZone(name))
            return RoomRefusal.None;
        RequireRooms(name);
        return Life.Create(name, address);
    }

    public bool IsRunning(string name) => (name.Length == 0 ? _main?.World : Life.Find(name)?.World) is not null;

    /// <summary>Drops a main world that has ended, so that it opens again as on another node.</summary>
    public void ForgetMain()
    {
        if (_main is { } world)
            _test.Clock.After(0, world.Dispose);
        _main = null;
    }

    WorldAuthority IRoomHost.Open(string name, IJournalStore journal, RoomSetup? room, FaultHistory faults) =>
        Open(name, journal, room, faults);

    void IRoomHost.WakeOnAnyNode(string name) => Life.Wake(name);

    ILogger IRoomHost.LogOf(string name) => _test.Logger;

    private void Sweep()
    {
        After(RoomLife.SweepEveryMs, Sweep);
        Life.Sweep();
    }

    private void RequireRooms(string name)
    {
        if (_playersMax == 0 && !RoomNames.IsZone(name))
            throw new ArgumentException($"{_gameName} has no rooms: its PlayersMax is 0.", nameof(name));
    }

    /// <exception cref="SchemaRefusedException">This release cannot migrate the world's rows.</exception>
    private void CheckSchema(string name)
    {
        try
        {
            if (WorldRecovery.Preview(Definition, _test.Journal(name)) is { IsRefused: true } plan)
                throw plan.ToException(name.Length == 0 ? "its world" : $"the room or zone {name}");
        }
        catch (JournalStoreException)
        {
            // It shows when that world opens.
        }
    }

    private WorldSupervisor StartMain()
    {
        var faults = new FaultHistory();
        var supervisor = new WorldSupervisor(OpenMain(), OpenMain, _test.Clock);
        supervisor.Ended += () => _test.MainEnded?.Invoke();
        supervisor.Start();
        return supervisor;

        WorldAuthority OpenMain() => Open("", _test.Journal(""), room: null, faults);
    }

    private WorldAuthority Open(string name, IJournalStore journal, RoomSetup? room, FaultHistory faults)
    {
        var (game, options) = (_test.NewGame(), _test.Options.Server);
        if (name.Length > 0)
            options = options with { World = name, SessionsMax = room is null ? options.SessionsMax : game.PlayersMax };
        var definition = GameBounds.Define(game, options, room is null ? "" : name);
        var setup = new WorldSetup(game, definition, options, journal, new(Scheduler, JournalScheduler), _test.Logger)
        {
            Shared = Shared is null ? null : (Shared, name),
            Room = room,
            OpensOnDemand = name.Length > 0,
            Faults = faults,
            HostReports = name.Length == 0 && _test.Options.HasStatistics ? [] : null,
        };
        var world = new WorldAuthority(setup, Services);
        world.Faulted += fault => _test.Fail(name, fault.Exception);
        return world;
    }

    /// <summary>The room list, with each room's serialized listing.</summary>
    public IEnumerable<(ListedRoom Room, byte[] Listing)> Listed()
    {
        var game = _test.NewGame();
        foreach (var (name, seats) in Life.Rooms.Select(room => (room.Name, room.Seats)))
        {
            if (seats is not { Players.Length: > 0 and var players, Listing: { } listing })
                continue;
            ListedRoom room = new(name, players, game.PlayersMax, seats.Spectators, game.SpectatorsMax, seats.IsLocked);
            yield return (room, listing);
        }
    }

    public void Send(ZoneId zone, byte[] message, ZoneCallback done) =>
        _test.Clock.After(ZoneLatencyMs, () => _test.ZoneLine(reply => Deliver(zone, message, reply), done));

    public void CheckExists(ZoneId zone, Action<bool> done) =>
        _test.Clock.After(ZoneLatencyMs, () => done(_test.Stored.Contains(zone.ToString())));

    /// <summary>Stops gracefully: it notifies the players, and stores the remaining transactions.</summary>
    public void Stop()
    {
        BeginStop();
        _main?.Dispose();
        Array.ForEach(Life.Rooms, room => room.Stop());
        Region?.Stop();
        Shared?.Dispose();
    }

    /// <summary>Stops at once: transactions that are not durable are lost.</summary>
    public void Kill()
    {
        Region?.Stop();
        Scheduler.Kill();
        JournalScheduler.Kill();
        SharedScheduler.Kill();
        BeginStop();
        var worlds = Life.Rooms.Select(room => room.Latest).Prepend(_main?.Latest).OfType<WorldAuthority>();
        foreach (var connection in worlds.SelectMany(world => world.Sessions.Connections).ToArray())
            ((VirtualConnection)connection).Break();
    }

    private void BeginStop()
    {
        _main?.BeginStop();
        Array.ForEach(Life.Rooms, room => room.BeginStop());
    }

    private void Deliver(ZoneId zone, byte[] message, ZoneCallback done)
    {
        if (_test.Server != this)
            done(null, "the server is stopping");
        else if (TryOpen(zone == default ? "" : zone.ToString()) is { } world)
            world.Parts.Zone!.Receive(message, done);
        else
            done(null, "the zone cannot open");
    }
}
