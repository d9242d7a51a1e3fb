using System.Runtime.ExceptionServices;
using System.Runtime.InteropServices;
using Egregore.Effects;
using Egregore.Protocol;
using Egregore.Server;
using Egregore.Server.Core;
using Egregore.Server.Core.Effects;
using Egregore.Server.Core.Faults;
using Egregore.Server.Core.Identity;
using Egregore.Server.Core.Immunity;
using Egregore.Server.Core.Loop;
using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Shared;
using Egregore.Server.Core.Zones;
using Egregore.World;
using Egregore.World.Journal;
using Egregore.World.Zones;

namespace Egregore.Hosts;

/// <summary>The world of a <see cref="DeviceServer"/>, with the services that a server process would supply.</summary>
#pragma warning disable CA1001 // It stops as in a crash, and its supervisor holds only memory.
internal sealed class DeviceRoom : IZoneTransport
#pragma warning restore CA1001
{
    public const int ConnectionsPerDeviceMax = 4;

    private const int ConnectionsMax = 128;
    private const int NameLengthMax = 64;

    // After this many iterations of its loops, the program gets a turn.
    private const int IterationsMax = 256;

    // A room that is replaced gets this many steps to end, and skips the time in which nothing is due.
    private const int EndingStepsMax = 1_000;
    private const int EndingStepUs = 50_000;

    private readonly PeerId _owner;
    private readonly DeviceStorage _storage;
    private readonly VirtualScheduler _scheduler;
    private readonly WorldSupervisor _supervisor;
    private readonly DeviceSaves? _saves;
    private readonly List<PeerId> _players = [];
    private PeerId[] _takenPlayers = [];
    private Exception? _failure;

    /// <exception cref="InvalidDataException">The save cannot be read.</exception>
    /// <exception cref="EgregoreEnvironmentException">The game needs a server, or the name is invalid.</exception>
    public DeviceRoom(DeviceSetup setup, DeviceFiles files)
    {
        var game = setup.NewGame();
        game.HostingPlayer = _owner = setup.Owner;
        var name = NameOf(game, setup);
        // The seats of one device count as sessions of one address.
        var options = setup.Options with
        {
            World = name.Length > 0 ? name : setup.Options.World,
            SessionsMax = name.Length > 0 ? game.PlayersMax : ConnectionsMax,
            ConnectionsPerAddressMax = ProtocolLimits.SeatsMax,
        };
        var definition = GameBounds.Define(game, options, name);
        DeviceServices.Check(game, definition);
        _storage = new DeviceStorage(files, name);
        Clock = new VirtualClock(Math.Max(setup.TimeMs, _storage.LastTimeMs));
        _scheduler = new VirtualScheduler(Clock, delayMs: 0);
        var shared =
            SharedData.IsUsedBy(definition) || SharedSchema.IsIn(_storage.Shared)
                ? new SharedData(setup.NewGame(), _storage.Shared, options, Clock, _scheduler, setup.Log)
                : null;
        if (game.SaveSlots > 0)
        {
            _saves = new DeviceSaves(files, shared!, _owner, game.SaveSlots);
            _storage.Shared.Changed += _saves.OnChanged;
        }

        var load = setup.Save is null ? null : OpenSave(setup).WriteTo(_storage.Journal, _owner, Clock.NowMs);
        var world = new WorldSetup(game, definition, options, _storage.Journal, new(_scheduler, _scheduler), setup.Log)
        {
            Shared = shared is null ? null : (shared, name),
            Room = name.Length > 0 ? new RoomSetup(IsMatch: false, IsPrivate: true, static _ => { }) : null,
            FormerHost = _storage.LastHost == _owner ? null : _storage.LastHost,
        };
        var services = CreateServices(setup, options, definition);
        _supervisor = new WorldSupervisor(Open(world), Reopen, Clock);
        _supervisor.Ended += () => _failure ??= new EgregoreEnvironmentException("The room cannot be restarted.");
        _supervisor.Start();
        IsOpen = load is null;
        if (load is not null)
            World.Parts.Orders.Execute(load, OnLoaded);

        WorldAuthority Open(WorldSetup instance)
        {
            var opened = new WorldAuthority(instance, services);
            // Any other fault may come from a former host's hostile files, and ends the room at once.
            opened.Faulted += fault => _failure ??= fault.Message is null ? fault.Exception : null;
            return opened;
        }

        WorldAuthority Reopen()
        {
            _storage.Journal.AbandonSnapshot();
            var next = setup.NewGame();
            next.HostingPlayer = _owner;
            return Open(
                world with
                {
                    Game = next,
                    Definition = GameBounds.Define(next, options, name),
                    FormerHost = null,
                }
            );
        }
    }

    public VirtualClock Clock { get; }

    public WorldAuthority World => _supervisor.Latest;

    /// <summary>Whether players can join, which they cannot before the game's <c>OnLoad</c>, or in a restart.</summary>
    public bool IsOpen
    {
        get => field && _supervisor.World is not null;
        private set;
    }

    string IZoneTransport.Node => "";

    /// <summary>The name under which a setup's room is stored; empty for the main world.</summary>
    /// <exception cref="EgregoreEnvironmentException">It is invalid.</exception>
    public static string NameOf(Game game, DeviceSetup setup) => game.PlayersMax > 0 ? Checked(setup.Room) : "";

    /// <summary>
    /// Ends the room on a clock of its own, so that its pending calls run at once. Its shared changes stay in the
    /// files, for the next commit.
    /// </summary>
    /// <returns>Why it has not ended; otherwise null.</returns>
    public string? End()
    {
        var ending = World.Parts.Ending!;
        if (World.Parts.Room.ClosedBecause is null)
            World.Transactor.Run(RoomEnds.ByOperator("A new room has replaced this one."), default, World.NowMs);
        for (var step = 0; step < EndingStepsMax && !ending.IsOver && ending.Problem is null; step++)
        {
            if (!World.Status.IsBusy && World.Status.WakeAtMs - Clock.NowMs is > 0 and var waitMs)
                Clock.SkipTo(Clock.NowUs + (waitMs * 1_000));
            Clock.SkipTo(Clock.NowUs + EndingStepUs);
            RunLoops();
            OnStored(long.MaxValue);
        }

        _saves?.CopyChanges();
        _storage.WritePosition();
        return ending.IsOver ? null : ending.Problem ?? "its calls take too long";
    }

    public void OnStored(long commit) => _storage.Journal.OnStored(commit);

    /// <summary>Runs the loops that are due, and returns their writes. It throws what has stopped the world.</summary>
    public Commit? Run(bool isPaused)
    {
        if (_storage.Journal.TakeSnapshotRequest())
            World.Transactor.Journal.RequestSnapshot();
        if (isPaused)
        {
            World.Loop.Wake();
            RunLoops();
            World.ServeWithoutTick();
            World.Loop.Wake();
        }

        RunLoops();
        _saves?.CopyChanges();
        return _storage.TakeCommit(World, _owner);
    }

    /// <summary>The admitted players; null if they have not changed since the last call.</summary>
    public PeerId[]? TakePlayers()
    {
        _players.Clear();
        foreach (var session in World.Transactor.Sessions.All)
        {
            if (!session.HasEnded && !World.Parts.Room.IsSpectator(session.Peer))
                _players.Add(session.Peer);
        }

        return CollectionsMarshal.AsSpan(_players).SequenceEqual(_takenPlayers) ? null : _takenPlayers = [.. _players];
    }

    public void Stop()
    {
        _scheduler.Kill();
        _supervisor.BeginStop();
        if (World.HasFaulted)
            return;
        World.Parts.Effects?.Stop();
        World.Parts.Modules.Stop();
    }

    void IZoneTransport.Send(ZoneId zone, byte[] message, ZoneCallback done) => done(null, "zones need a server");

    void IZoneTransport.CheckExists(ZoneId zone, Action<bool> done) => done(false);

    private static string Checked(string name) =>
        name.Length <= NameLengthMax && name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '-')
            ? name
            : throw new EgregoreEnvironmentException(
                $"A room's name has at most {NameLengthMax} letters (a to z), digits and hyphens."
            );

    private static SaveImage OpenSave(DeviceSetup setup)
    {
        var save = DeviceSaves.Read(setup.Save)
            ?? throw new InvalidDataException("This file is damaged, or is not a room that was saved on a device.");
        try
        {
            return SaveImage.Open(save, GameBounds.Define(setup.NewGame(), setup.Options));
        }
        catch (SchemaRefusedException exception)
        {
            throw new InvalidDataException("This version of the game cannot read that save.", exception);
        }
    }

    private void RunLoops()
    {
        var iterations = 0;
        Clock.Run(Clock.NowUs, () => iterations++ >= IterationsMax);
        if (_failure is not null)
            ExceptionDispatchInfo.Throw(_failure);
    }

    private void OnLoaded(RoomAnswer answer)
    {
        IsOpen = answer.Code == (int)RefusalCode.None;
        if (answer.Code == (int)RefusalCode.Rejected)
            _failure = new ReducerRejectedException(answer.Text);
        else if (answer.Code != (int)RefusalCode.None)
            _failure = new InvalidDataException($"The save cannot be loaded: {answer.Text}.");
    }

    private AuthorityServices CreateServices(DeviceSetup setup, AuthorityOptions options, WorldDefinition definition)
    {
        var random = new KeyedRandom(setup.RandomSeed);
        var reputation = new ReputationService(options);
        var forModules = new DeviceServices(Clock);
        return new AuthorityServices(
            options,
            Clock,
            random,
            new Tickets(Clock, random, new LoginKeys(Clock, random)),
            reputation,
            new TrustSigner(setup.OpenKey(_storage.LoadKey(random)), reputation),
            new GameLayouts(definition),
            new AddressSlots(ConnectionsMax, ConnectionsPerDeviceMax),
            this,
            new GameServices(setup.Log, EffectEnvironment.OfDevice(forModules)),
            forModules
        )
        {
            IsHostedByPlayer = true,
        };
    }

    private sealed class KeyedRandom : RandomSource
    {
        private readonly ChaCha20 _stream = new();

        public KeyedRandom(byte[] seed) => _stream.Reset(seed);

        public override void Fill(Span<byte> bytes)
        {
            foreach (ref var one in bytes)
                one = (byte)_stream.NextUInt64();
        }
    }
}
