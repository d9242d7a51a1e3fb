using System.Runtime.CompilerServices;
using Egregore.Server.Core.Effects;
using Egregore.Server.Core.Faults;
using Egregore.Server.Core.Identity;
using Egregore.Server.Core.Immunity;
using Egregore.Server.Core.Links;
using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Core.Zones;
using Egregore.World.Journal;

namespace Egregore.Server.Core;

/// <summary>What all worlds of one server share. Thread-safe.</summary>
/// <param name="Options">The server's options.</param>
/// <param name="Time">The clock.</param>
/// <param name="Random">The source of randomness.</param>
/// <param name="Tickets">Authenticates players.</param>
/// <param name="Reputation">Reputations and sanctions.</param>
/// <param name="Trust">Signs snapshots of the reputations.</param>
/// <param name="Schemas">The game's schema, which clients must match.</param>
/// <param name="Slots">The connection slots of all worlds.</param>
/// <param name="Zones">Carries messages between zones.</param>
/// <param name="Game">Runs the game's effects, and receives its log output.</param>
/// <param name="ForModules">The services that modules can ask for.</param>
internal sealed record AuthorityServices(
    AuthorityOptions Options,
    TimeProvider Time,
    RandomSource Random,
    Tickets Tickets,
    ReputationService Reputation,
    TrustSigner Trust,
    GameLayouts Schemas,
    AddressSlots Slots,
    IZoneTransport Zones,
    GameServices Game,
    IServiceProvider ForModules
)
{
    // A room's copy with another clock shares it.
    private readonly StrongBox<bool> _isLocal = new(true);

    /// <summary>
    /// Whether all players so far have come from this machine or its local network. The host clears it for good before
    /// it passes on any other connection.
    /// </summary>
    public bool IsLocal
    {
        get => _isLocal.Value;
        set => _isLocal.Value = value;
    }

    /// <summary>Whether the server runs on a player's device.</summary>
    public bool IsHostedByPlayer { get; init; }

    public WaitingDatagrams Datagrams { get; } = new();

    public RelayMonitor Relays { get; } = new();

    public ActivityBuffer Activity { get; } = new();

    public OperatorSanctions Sanctions { get; } = new();

    public AcceptedLosses AcceptedLosses { get; } = new();

    public AddressBudgets Budgets { get; } = new(Options, Slots, Time);

    /// <summary>For the main world and its zones. Each room has its own.</summary>
    public DepartedAllowances Departed { get; } = new(Options.SessionsMax);

    /// <summary>One slot for each public room that an address visits. See <see cref="RoomSeats"/>.</summary>
    public AddressSlots Visits { get; } = new(int.MaxValue, RoomSeats.VisitedRoomsMax);

    /// <summary>Null in a game without accounts, where each device is a player.</summary>
    public AccountDirectory? Accounts { get; init; } =
        (AccountDirectory?)ForModules.GetService(typeof(AccountDirectory));

    /// <summary>More slots than sessions: some connections are being replaced, or have not sent a hello yet.</summary>
    public static AddressSlots SlotsFor(AuthorityOptions options) =>
        new(options.SessionsMax + (options.SessionsMax / 4) + 16, options.ConnectionsPerAddressMax);
}
