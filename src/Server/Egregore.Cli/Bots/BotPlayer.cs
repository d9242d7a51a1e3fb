using Egregore.Client;
using Egregore.Modules;
using Egregore.Peer;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Cli.Bots;

/// <summary>One bot of a <see cref="BotSwarm"/>: an ordinary client core that the game's bot class controls.</summary>
internal sealed class BotPlayer : IAsyncDisposable
{
    private readonly IMotion _motion;
    private readonly IClientBot _mind;
    private readonly bool _asks;
    private readonly Func<long, long>? _motionClock;
    private readonly EcdsaP256 _key;
    private readonly OwnMotion _own;
    private readonly RelevantRows _rows;
    private readonly byte[] _input;
    private readonly IEnumerable<(PeerId, Position, bool)> _others;

    /// <param name="world">The game's definition; all bots may share it.</param>
    /// <param name="newMind">Creates the bot's controller from its cache and its id.</param>
    /// <param name="asks">Whether it calls reducers.</param>
    /// <param name="motionClock">Maps the host's time to that of its motion; null: they are the same.</param>
    /// <param name="name">Its name.</param>
    /// <param name="seed">The random seed for its mesh node.</param>
    /// <param name="key">Its key, which it disposes of.</param>
    /// <param name="host">Its sockets.</param>
    /// <param name="nowMs">The host's clock.</param>
    public BotPlayer(
        WorldDefinition world,
        Func<Database, PeerId, IClientBot> newMind,
        bool asks,
        Func<long, long>? motionClock,
        string name,
        ulong seed,
        EcdsaP256 key,
        NativeHost host,
        long nowMs
    )
    {
        (_asks, _motionClock, _key, Host) = (asks, motionClock, key, host);
        _motion = (IMotion)world.Motion!;
        _input = new byte[_motion.InputSizeBytes];
        ClientCore = new ClientCore(
            key.PublicKey,
            name,
            world,
            new ClientCoreOptions { Schemas = SchemaDigest.Of(world) },
            seed,
            host,
            nowMs
        );
        host.ClientCore = ClientCore;
        _own = ClientCore.Player;
        _mind = newMind(ClientCore.Cache.Db, ClientCore.Self);
        _others = ClientCore
            .Neighbours.Where(other => !other.Track.IsEmpty)
            .Select(other => (other.Peer, _motion.Position(other.Track.Newest), other.IsBot));
        _rows = new RelevantRows(ClientCore, world.Tables.Where(table => !table.IsHidden));
        ClientCore.IceServersReceived += host.UseIce;
    }

    public NativeHost Host { get; }

    public ClientCore ClientCore { get; }

    /// <summary>One movement tick.</summary>
    public void Step(long nowMs)
    {
        Host.Pump(nowMs);
        ClientCore.Tick(nowMs);
        if (_own.HasBegun)
        {
            _rows.Follow(_own.Position);
            if (_rows.IsComplete)
                Play(nowMs);
            _own.Advance(_motionClock?.Invoke(nowMs) ?? nowMs, _input);
        }

        Host.Flush();
    }

    private void Play(long nowMs)
    {
        foreach (var call in _mind.Think(_own.Now, _others, nowMs))
        {
            if (_asks)
                ClientCore.Call(call, nowMs);
        }

        _mind.Steer(_own.Now, _input, nowMs);
    }

    public async ValueTask DisposeAsync()
    {
        await Host.DisposeAsync();
        _key.Dispose();
    }
}
