using Egregore.Client.Core;
using Egregore.Client.Internal;
using Egregore.Modules;
using Egregore.Protocol;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Cli.Bots;

/// <summary>How a cheating bot differs from an ordinary client.</summary>
/// <param name="MotionClock">Maps the host's time to that of its motion.</param>
/// <param name="WrapHost">Wraps its sockets, given the size of an input in bytes.</param>
internal sealed record BotModification(
    Func<long, long> MotionClock,
    Func<NativePlatform, int, IClientPlatform> WrapHost
);

/// <summary>One bot of a <see cref="BotSwarm"/>: an ordinary client core that the game's bot class controls.</summary>
internal sealed class BotPlayer : IAsyncDisposable
{
    private readonly IMotion _motion;
    private readonly IClientBot _bot;
    private readonly bool _sendsCalls;
    private readonly Func<long, long>? _motionClock;
    private readonly EcdsaP256 _key;
    private readonly OwnMotion _player;
    private readonly byte[] _input;
    private readonly IEnumerable<(PeerId, Position, bool)> _others;

    /// <param name="world">The game's definition; all bots may share it.</param>
    /// <param name="newBot">Creates the bot's controller from its cache and its id.</param>
    /// <param name="sendsCalls">Whether it calls reducers.</param>
    /// <param name="modification">Null for an honest bot.</param>
    /// <param name="name">Its name.</param>
    /// <param name="seed">The random seed for its mesh node.</param>
    /// <param name="key">Its key, which it disposes of.</param>
    /// <param name="host">Its sockets.</param>
    /// <param name="nowMs">The host's clock.</param>
    public BotPlayer(
        WorldDefinition world,
        Func<Database, PeerId, IClientBot> newBot,
        bool sendsCalls,
        BotModification? modification,
        string name,
        ulong seed,
        EcdsaP256 key,
        NativePlatform host,
        long nowMs
    )
    {
        (_sendsCalls, _motionClock, _key, Host) = (sendsCalls, modification?.MotionClock, key, host);
        _motion = (IMotion)world.Motion!;
        _input = new byte[_motion.InputSizeBytes];
        ClientCore = new ClientCore(
            key.PublicKey,
            name,
            world,
            new ClientCoreOptions { Schemas = new GameLayouts(world).Bytes },
            seed,
            modification?.WrapHost(host, _input.Length) ?? host,
            nowMs
        )
        {
            LinkWithStrangers = true,
        };
        host.ClientCore = ClientCore;
        _player = ClientCore.Player;
        _bot = newBot(ClientCore.Cache.Db, ClientCore.Self);
        _others = ClientCore
            .Neighbours.Where(other => !other.Track.IsEmpty)
            .Select(other => (other.Peer, _motion.Position(other.Track.Newest), other.IsBot));
        ClientCore.IceServersReceived += host.UseIce;
    }

    public NativePlatform Host { get; }

    public ClientCore ClientCore { get; }

    /// <summary>One movement tick.</summary>
    public void Step(long nowMs)
    {
        Host.Pump(nowMs);
        ClientCore.Tick(nowMs);
        if (_player.HasBegun)
        {
            if (ClientCore.HasRows)
                Play(nowMs);
            _player.Advance(_motionClock?.Invoke(nowMs) ?? nowMs, _input);
        }

        Host.Flush();
    }

    private void Play(long nowMs)
    {
        foreach (var call in _bot.Think(_player.Now, _others, nowMs))
        {
            if (_sendsCalls)
                ClientCore.Call(call, nowMs);
        }

        var (rows, timeMs) = (ClientCore.Cache.Db, new MotionClock(_motion.TickRateHz).TimeOf(_player.Tick + 1));
        if (_bot is not BotKinds.RandomBot || !BotSeats.TryPlay(rows, States(), ClientCore.Self, timeMs, _input))
            _bot.ChooseInput(_player.Now, _input, nowMs);
    }

    private IEnumerable<(PeerId, byte[])> States()
    {
        yield return (ClientCore.Self, _player.Now.ToArray());
        foreach (var other in ClientCore.Neighbours.Where(other => !other.Track.IsEmpty))
            yield return (other.Peer, other.Track.Newest.ToArray());
    }

    public async ValueTask DisposeAsync()
    {
        await Host.DisposeAsync();
        _key.Dispose();
    }
}
