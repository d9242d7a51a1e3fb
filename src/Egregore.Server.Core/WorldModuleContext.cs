using Egregore.Modules;
using Egregore.Protocol;
using Egregore.Server.Core.Links;
using Egregore.Server.Core.Loop;
using Egregore.Server.Core.Movement;
using Egregore.Server.Core.Replication;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Shared;
using Egregore.Server.Core.Zones;
using Egregore.World;

namespace Egregore.Server.Core;

/// <summary>The parts of a world that its modules can reach, through their <see cref="WorldModuleContext"/>.</summary>
internal sealed record ModuleAccess(
    WorldSettings Settings,
    AuthorityServices Services,
    Transactor Transactor,
    WorldLoop Loop,
    SessionTable Sessions,
    SeatTable Seats,
    SessionSender Sender,
    SeatBodies Bodies,
    ModuleBots Bots,
    ChatRelay Chat,
    LinkControl Links,
    IceLogins Ice,
    WaitingCalls Waiting,
    LoadShedder Shedder,
    SharedLink? Shared,
    ZoneRunner? Zone
);

/// <summary>What one <see cref="WorldModule"/> sees of its world.</summary>
internal sealed class WorldModuleContext(GuardedModule module, ModuleAccess parts) : IWorldModuleContext, IServerKey
{
    private readonly AuthorityServices _services = parts.Services;
    private readonly SessionTable _sessions = parts.Sessions;

    public string Name => parts.Settings.Name;

    public Transactor Transactor => parts.Transactor;

    public IServiceProvider Services => _services.ForModules;

    public IEnumerable<PeerId> Players =>
        _sessions.All.Where(session => session is { Connection: not null, IsPlayer: true }).Select(one => one.Peer);

    public bool IsOverloaded => parts.Shedder.Step >= LoadStep.NoExtras;

    public bool IsHostedByPlayer => _services.IsHostedByPlayer;

    public bool IsStopping => parts.Loop.IsFinishing;

    public IServerKey ServerKey => this;

    ReadOnlyMemory<byte> IServerKey.PublicKey => _services.Trust.PublicKey;

    public void Call(ReducerCall call, Action<CallOutcome>? done = null)
    {
        var hasReturned = false;
        parts.Waiting.Run(this, () => Transactor.Run(call, sender: default, _services.Time.NowMs()), Finish);
        hasReturned = true;
        // A call from Report or PlayerLeft must not wait for a resting world's next tick to be stored.
        parts.Loop.Wake();

        void Finish(CallOutcome outcome)
        {
            // Until this method returns, the module's own guard covers its callback.
            if (hasReturned)
                module.Guard(nameof(Call), (done, outcome), static (_, call) => call.done?.Invoke(call.outcome));
            else
                done?.Invoke(outcome);
        }
    }

    public bool Send(PeerId player, ReadOnlySpan<byte> message)
    {
        var payload = Wrap(message);
        if (_sessions.Find(player) is not { Connection: { } connection } session)
            return false;
        var before = connection.BytesQueued;
        var isSent = parts.Sender.Send(session, Kind.Module, payload);
        SnapshotSender.Exempt(session, connection.BytesQueued - before);
        return isSent;
    }

    public void SendToZones(PeerId player, double distance, ReadOnlySpan<byte> message)
    {
        var payload = Wrap(message);
        parts.Zone?.SendModuleMessage(player, distance, payload);
    }

    public string? FindMute(PeerId player) => parts.Chat.FindMute(player, _services.Time.NowMs());

    public bool IsHidden(PeerId viewer, PeerId target)
    {
        if (!parts.Bodies.HidesPlayers)
            return false;
        return _sessions.Find(viewer) is not { } session
            || parts.Seats.Find(target) is not { Handle: not 0 } seat
            || !parts.Bodies.Sees(session.Seat, seat);
    }

    public IceServers IceServersOf(PeerId player)
    {
        var allowsDirect = !parts.Settings.Game.HidesAddresses && _services.Options.DirectLinks;
        var mayLink = _sessions.Find(player) is { } session && parts.Links.Allows(session);
        return parts.Ice.ServersOf(player) with { RelayOnly = !(allowsDirect && mayLink) };
    }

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

    public PeerId DeviceOf(PeerId player) => _sessions.Find(player)?.Login?.Device ?? player;

    public int BytesQueued(PeerId player) => _sessions.Find(player)?.Connection?.BytesWaiting ?? 0;

    public bool TryChargeAddress(PeerId player) => parts.Shared?.TryChargeAddress(player) == true;

    public ReadOnlySpan<byte> MotionState(PeerId player) => parts.Seats.FindLocal(player)?.State;

    public void Wake() => parts.Loop.Wake();

    public T ReadShared<T>(Func<Database, T> read) =>
        parts.Shared is { } shared ? shared.ReadResident(read) : read(Transactor.Db);

    public IBot AddBot(PeerId id, string name, Position? at, ReadOnlySpan<byte> state) =>
        parts.Bots.Add(id, name, at, state);

    public ulong NextRandom() => _services.Random.NextUInt64();

    public void LogFailure(string activity, Exception exception) => module.LogFailure(activity, exception);

    byte[] IServerKey.Sign(ReadOnlySpan<byte> bytes) => _services.Trust.Sign(bytes);

    bool IServerKey.Verify(ReadOnlySpan<byte> playerKey, ReadOnlySpan<byte> signature, ReadOnlySpan<byte> bytes) =>
        _services.Trust.Verify(PlayerKeys.Point(playerKey), bytes, signature)
        && (
            playerKey.Length != PlayerKeys.CertifiedBytes
            || _services.Trust.Verify(
                _services.Trust.PublicKey.Span,
                PlayerKeys.SigningBytes(playerKey),
                PlayerKeys.Signature(playerKey)
            )
        );

    private byte[] Wrap(ReadOnlySpan<byte> message)
    {
        const int BytesMax = ProtocolLimits.ModuleBytesMax;
        if (message.Length > BytesMax)
        {
            throw new ArgumentException(
                $"A message of module {module.Name} has {message.Length} bytes; the limit is {BytesMax}.",
                nameof(message)
            );
        }

        return new ModuleMessage { Name = module.Name, Body = message.ToArray() }.ToArray();
    }
}
