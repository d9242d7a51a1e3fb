using Egregore.Protocol;
using Egregore.World;

namespace Egregore.Server.Core;

/// <summary>What is fixed for one world: its game, its name and its limits. Any thread.</summary>
internal sealed class WorldSettings
{
    /// <summary>The interval at which positions are stored, and so the most movement that a crash can lose.</summary>
    public const int StorePositionsSeconds = 10;

    /// <summary>Names the main world among the rooms. No room can have this name.</summary>
    public const string MainName = "(main)";

    /// <summary>The grace period of a dropped player, unless the game sets its own.</summary>
    public const int GraceSecondsDefault = 30;

    /// <param name="game">An instance that no other world uses.</param>
    /// <param name="definition">What that instance has registered.</param>
    /// <param name="options">The host's options for the world.</param>
    /// <param name="kind">What the world is.</param>
    public WorldSettings(Game game, WorldDefinition definition, AuthorityOptions options, WorldKind kind)
    {
        Game = game;
        Definition = definition;
        Kind = kind;
        Motion = (IMotion)definition.Motion!;
        Clock = new MotionClock(Motion.TickRateHz);
        var rollbackSessionsMax = game.PlayersMax > 0 ? game.PlayersMax : ProtocolLimits.RollbackPlayersMax;
        Options = options with
        {
            TickRateHz = HasTicks ? Motion.TickRateHz : options.TickRateHz,
            SessionsMax = IsRollback ? Math.Min(options.SessionsMax, rollbackSessionsMax) : options.SessionsMax,
        };
        SendRateHz = Math.Min(options.TickRateHz, Options.TickRateHz);
        SpectatorsMax = game.SpectatorsMax;
        RoomKeepMinutes = game.RoomKeepMinutes;
    }

    public Game Game { get; }

    public WorldDefinition Definition { get; }

    /// <summary>The host's options, with the game's tick rate and its bound on sessions.</summary>
    public AuthorityOptions Options { get; }

    public WorldKind Kind { get; }

    public IMotion Motion { get; }

    /// <summary>Converts between the motion's ticks and the server's clock.</summary>
    public MotionClock Clock { get; }

    /// <summary>How many times per second the world sends deltas and snapshots.</summary>
    public int SendRateHz { get; }

    /// <summary>Each zone admits this many.</summary>
    public int SpectatorsMax { get; }

    /// <inheritdoc cref="Game.RoomKeepMinutes"/>
    public int? RoomKeepMinutes { get; }

    /// <summary>The name of the world, the room or the zone.</summary>
    public string Name => Options.World;

    /// <summary>Its name for operators, which tells the main world from a room of the same name.</summary>
    public string RoomName => Kind == WorldKind.Main ? MainName : Name;

    public bool IsRoom => Kind is not (WorldKind.Main or WorldKind.Zone);

    /// <summary>Whether it is a part of a main world that is divided into zones.</summary>
    public bool HasZones => !IsRoom && Definition.ZoneCells > 0;

    public bool IsRollback => Definition.IsRollback;

    /// <summary>Whether the motion has ticks. Without them, calls run as they arrive.</summary>
    public bool HasTicks => Motion is not Still;

    /// <summary>How long a dropped player can resume its session.</summary>
    public long GraceMs => (Game.GraceSeconds ?? GraceSecondsDefault) * 1_000L;

    /// <summary>The game as Hello and Welcome name it: <c>NAME/VERSION</c>.</summary>
    public string GameId => $"{Definition.Name}/{Definition.Version}";
}

/// <summary>What a world is to its players.</summary>
internal enum WorldKind
{
    /// <summary>In a game with zones, this is the central one.</summary>
    Main,

    /// <summary>Any other zone.</summary>
    Zone,

    PublicRoom,

    /// <summary>Only invited players know its code.</summary>
    PrivateRoom,

    /// <summary>A room that matchmaking has created. It closes once it is full.</summary>
    Match,
}
