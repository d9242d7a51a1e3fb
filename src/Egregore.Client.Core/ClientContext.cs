using Egregore.Protocol;
using Egregore.World;
using Egregore.World.Client;

namespace Egregore.Client.Core;

/// <summary>The state that all parts of a client core share: the player, the game, the platform and the time.</summary>
internal sealed class ClientContext
{
    public ClientContext(IClientPlatform platform, byte[] publicKey, WorldDefinition world, ClientCoreOptions options)
    {
        Platform = platform;
        PublicKey = publicKey;
        Self = PeerId.FromPublicKey(publicKey);
        World = world;
        Options = options;
        Motion =
            world.Motion as IMotion
            ?? throw new ArgumentException($"The game {world.Name} has no motion.", nameof(world));
        Cache = new ClientCache(world, Self, options.Cache);
    }

    public IClientPlatform Platform { get; }

    public ReadOnlyMemory<byte> PublicKey { get; }

    public PeerId Self { get; }

    public WorldDefinition World { get; }

    public ClientCoreOptions Options { get; }

    /// <inheritdoc cref="ClientCore.LinkWithStrangers"/>
    public bool LinkWithStrangers { get; set; }

    public IMotion Motion { get; }

    public ClientCache Cache { get; }

    public ClientCoreStats Stats { get; } = new();

    public MotionClock Clock => new(Motion.TickRateHz);

    public Simulation Simulation => Cache.Simulation;

    public CpuBudget Budget { get; } = new();

    /// <summary>
    /// Whether this client simulates the whole room now: it plays a rollback game at full prediction.
    /// </summary>
    public bool IsRollback => World.IsRollback && !Options.IsSpectator && Budget.Level == PredictionLevel.Full;

    /// <summary>The platform's clock at its latest call.</summary>
    public long NowMs { get; set; }

    /// <summary>The time at which the platform draws smoothed fields, minus its clock, in milliseconds.</summary>
    public double SmoothOffsetMs { get; set; }

    /// <summary>A buffer for one envelope. A call to another part may overwrite it.</summary>
    public byte[] Scratch { get; } = new byte[ProtocolLimits.MessageBytesMax + 512];

    /// <summary>Whether this client steers a seat, which is then no neighbour.</summary>
    public bool IsLocal(PeerId id)
    {
        foreach (var seat in Cache.Predictor.Seats)
        {
            if (seat.Id == id && seat.HasBegun)
                return true;
        }

        return id == Self;
    }
}
