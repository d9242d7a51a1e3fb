using System.Text;
using Egregore.Authority.Routing;
using Egregore.Authority.Zones;
using Egregore.Modules;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Zones;

namespace Egregore.Authority;

/// <summary>Connects one <see cref="WorldModule"/> to its world, and keeps its exceptions out of the loop.</summary>
internal sealed class ModuleHost(string name, WorldAuthority world, AuthorityServices services) : IWorldHost, IServerKey
{
    private WorldModule _worldModule = null!;
    private bool _hasBudget;

    public string ModuleName => name;

    public byte[] NameUtf8 { get; } = Encoding.UTF8.GetBytes(name);

    public string Name => world.Name;

    public Transactor Transactor => world.Transactor;

    public IServiceProvider Services => services.ForModules;

    public IEnumerable<PeerId> Players =>
        world
            .Sessions.All.Where(session => session is { Connection: not null, IsSpectator: false, Owner: null })
            .Select(session => session.Peer);

    public bool IsOverloaded => world.Step >= LoadStep.NoExtras;

    public bool IsHostedByPlayer => services.IsHostedByPlayer;

    public bool IsIdle
    {
        get
        {
            try
            {
                using var scope = BeginScope();
                return _worldModule.IsIdle;
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                world.Log.ModuleFailed(name, nameof(IsIdle), e);
                return false;
            }
        }
    }

    /// <summary>Creates a module's world part; null if it has none.</summary>
    public static ModuleHost? Create(Module module, WorldAuthority world, AuthorityServices services)
    {
        var host = new ModuleHost(module.Name, world, services);
        if (module.CreateWorld(host) is not { } part)
            return null;
        (host._worldModule, host._hasBudget) = (part, StepMeter.IsWoven(part.GetType()));
        return host;
    }

    /// <summary>The caller handles exceptions, together with those of serialization.</summary>
    public object? Report(long nowMs)
    {
        using var scope = BeginScope();
        return _worldModule.Report(nowMs);
    }

    /// <returns>False if the module threw.</returns>
    public bool TryReceive(PeerId player, ReadOnlySpan<byte> message, long nowMs)
    {
        try
        {
            using var scope = BeginScope();
            _worldModule.Receive(player, message, nowMs);
            return true;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            world.Log.ModuleFailed(name, nameof(WorldModule.Receive), e);
            return false;
        }
    }

    public void Call(ReducerCall call, Action<CallOutcome>? done = null)
    {
        var hasReturned = false;
        world.Waiting.Run(this, () => Transactor.Run(call, sender: default, world.NowMs), Finish);
        hasReturned = true;
        // A call from Report or PlayerLeft must not wait for a resting world's next tick to be stored.
        world.Loop.Wake();

        void Finish(CallOutcome outcome)
        {
            try
            {
                using var scope = hasReturned ? BeginScope() : default;
                done?.Invoke(outcome);
            }
            catch (Exception e) when (hasReturned && e is not OutOfMemoryException)
            {
                world.Log.ModuleFailed(name, nameof(Call), e);
            }
        }
    }

    public bool Send(PeerId player, ReadOnlySpan<byte> message)
    {
        var payload = Wrap(message);
        if (world.Sessions.Find(player) is not { Connection: { } connection } session)
            return false;
        var before = connection.BytesQueued;
        var isSent = world.Sender.Send(session, Kind.Module, payload);
        // A module's messages do not use up the player's snapshot budget.
        session.ChargedBytes += connection.BytesQueued - before;
        return isSent;
    }

    public void SendToZones(PeerId player, double distance, ReadOnlySpan<byte> message)
    {
        var payload = Wrap(message);
        world.Zone?.SendModuleMessage(player, distance, payload);
    }

    public string? FindMute(PeerId player) => world.Chat.FindMute(player, world.NowMs);

    public bool IsHidden(PeerId viewer, PeerId target) =>
        world.Motion is { HidesPlayers: true } motion
        && !(
            world.Sessions.Find(viewer) is { } session
            && (world.Sessions.FindBody(target) ?? world.Zone?.Ghosts.Find(target)) is { Handle: not 0 } body
            && motion.Sees(session, body)
        );

    public IceServers IceServersOf(PeerId player) =>
        world.Admission.IceServersOf(player) with
        {
            RelayOnly =
                world.Game.HidesAddresses
                || !services.Options.DirectLinks
                || world.Sessions.Find(player) is not { } session
                || !world.Links.Allows(session),
        };

    public T Read<T>(Func<T> read)
    {
        var outer = ReducerContext.Enter(Transactor.Db.Reading);
        try
        {
            using var scope = Transactor.Db.Meter.Begin();
            return read();
        }
        finally
        {
            ReducerContext.Enter(outer);
        }
    }

    public PeerId DeviceOf(PeerId player) => world.Sessions.Find(player)?.Login?.Device ?? player;

    public int BytesQueued(PeerId player) => world.Sessions.Find(player)?.Connection?.BytesWaiting ?? 0;

    public ReadOnlySpan<byte> MotionState(PeerId player) => world.Sessions.FindBody(player)?.LastState;

    public void Wake() => world.Loop.Wake();

    public T ReadShared<T>(Func<Database, T> read) =>
        world.Shared is { } shared ? shared.ReadResident(read) : read(Transactor.Db);

    public IServerKey ServerKey => this;

    ReadOnlyMemory<byte> IServerKey.PublicKey => services.Trust.PublicKey;

    byte[] IServerKey.Sign(ReadOnlySpan<byte> bytes) => services.Trust.Sign(bytes);

    bool IServerKey.Verify(ReadOnlySpan<byte> playerKey, ReadOnlySpan<byte> signature, ReadOnlySpan<byte> bytes) =>
        services.Trust.Verify(PlayerKeys.Point(playerKey), bytes, signature)
        && (
            playerKey.Length != PlayerKeys.CertifiedBytes
            || services.Trust.Verify(
                services.Trust.PublicKey.Span,
                PlayerKeys.SigningBytes(playerKey),
                PlayerKeys.Signature(playerKey)
            )
        );

    public bool IsStopping => world.Loop.IsFinishing;

    public IBot AddBot(PeerId id, string name, Position? at, ReadOnlySpan<byte> state) =>
        world.Motion!.AddBot(id, name, at, state);

    public ulong NextRandom() => world.Random.NextUInt64();

    public void LogFailure(string activity, Exception exception) => world.Log.ModuleFailed(name, activity, exception);

    private byte[] Wrap(ReadOnlySpan<byte> message)
    {
        if (message.Length > ProtocolLimits.ModuleBytesMax)
        {
            throw new ArgumentException(
                $"A message of module {name} has {message.Length} bytes; the limit is {ProtocolLimits.ModuleBytesMax}.",
                nameof(message)
            );
        }

        return new ModuleMessage { Name = name, Body = message.ToArray() }.ToArray();
    }

    /// <summary>The engine's own modules bound their work themselves, and may call much of a game's code.</summary>
    private StepScope BeginScope() => _hasBudget ? Transactor.Db.Meter.Begin() : Transactor.Db.Meter.BeginBackstop();

    public void Guard<T>(string member, T argument, Action<WorldModule, T> call)
    {
        try
        {
            using var scope = BeginScope();
            call(_worldModule, argument);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            world.Log.ModuleFailed(name, member, e);
        }
    }
}
