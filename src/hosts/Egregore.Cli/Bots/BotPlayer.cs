using Egregore.Client;
using Egregore.Peer;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Cli.Bots;

/// <summary>One of a <see cref="BotSwarm"/>: the game's own bot, as a client core like any other.</summary>
internal sealed class BotPlayer : IAsyncDisposable
{
    private readonly IMotion _motion;
    private readonly IBot _bot;
    private readonly bool _asks;
    private readonly IBotHooks? _hooks;
    private readonly EcdsaP256 _key;
    private readonly OwnMotion _own;
    private readonly RelevantRows _rows;
    private readonly byte[] _input;
    private ReducerCall? _last;

    /// <param name="world">The game's definition; all bots may share it.</param>
    /// <param name="bot">Who plays.</param>
    /// <param name="asks">Whether it calls reducers.</param>
    /// <param name="hooks">Changes to its client; null: none.</param>
    /// <param name="name">Its name.</param>
    /// <param name="seed">Of its part of the mesh.</param>
    /// <param name="key">Its key, which it disposes of.</param>
    /// <param name="host">Its sockets.</param>
    /// <param name="nowMs">The host's clock.</param>
    public BotPlayer(
        WorldDefinition world,
        IBot bot,
        bool asks,
        IBotHooks? hooks,
        string name,
        ulong seed,
        EcdsaP256 key,
        NativeHost host,
        long nowMs
    )
    {
        (_bot, _asks, _hooks, _key, Host) = (bot, asks, hooks, key, host);
        _motion = (IMotion)world.Motion!;
        IClientCoreHost transport = host;
        if (hooks is not null)
        {
            (_motion, transport) = hooks.Wrap(_motion, host, key.Peer, nowMs);
            world = world.With(_motion);
        }

        _input = new byte[_motion.InputSizeBytes];
        ClientCore = new ClientCore(
            key.PublicKey,
            name,
            world,
            new ClientCoreOptions { Schemas = SchemaDigest.Of(world) },
            seed,
            transport,
            nowMs
        );
        host.ClientCore = ClientCore;
        _own = ClientCore.Player;
        _rows = new RelevantRows(ClientCore, world.Tables.Where(table => !table.IsHidden));
        ClientCore.IceServersTold += host.UseIce;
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
            if (_rows.AreHere && _bot.Step(ClientCore.Cache.Db, _own.Now, _input) is { } call && _asks)
            {
                ClientCore.Act(call, nowMs);
                _last = call;
            }

            if (_hooks is { RepeatsCalls: true } && _last is { } again)
                ClientCore.Act(again, nowMs);
            _own.Advance(_hooks?.MotionTimeMs(nowMs) ?? nowMs, _input);
        }

        _hooks?.Tick(nowMs);
        Host.Flush();
    }

    /// <summary>Where it sees itself.</summary>
    public ShownPosition Place(long nowMs) => _own.Place(nowMs);

    public async ValueTask DisposeAsync()
    {
        await Host.DisposeAsync();
        _key.Dispose();
    }
}
