using Egregore.Protocol;
using Egregore.World;

namespace Egregore.Server.Core.Sessions;

/// <summary>
/// The state that the game sets for its room or world: whether it is created, locked or closed, and how it is listed.
/// </summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class RoomState
{
    /// <summary>The longest entry in the room list, as encoded.</summary>
    private const int ListingBytesMax = 1_024;

    private readonly Game _game;
    private readonly Transactor _transactor;
    private readonly StepThrottle _listingThrottle = new();
    private readonly Table<KeptRoom, int> _rows;

    /// <param name="game">The world's game.</param>
    /// <param name="transactor">Its rows. Its loops run from the room's creation or load until it is closed.</param>
    /// <param name="isZone">Whether it is a part of the main world, which <c>OnCreate</c> has run for.</param>
    public RoomState(Game game, Transactor transactor, bool isZone)
    {
        (_game, _transactor, _rows) = (game, transactor, transactor.Db.Table<KeptRoom, int>());
        HandlesCreate = !isZone && game.HandlesCreate;
        transactor.Scheduler.RunsLoops = () => IsCreated && !AwaitsLoad && ClosedBecause is null;
    }

    public bool HandlesCreate { get; }

    public bool IsCreated => !HandlesCreate || _rows.Find(0) is { IsCreated: true };

    /// <summary>Whether it has a save's rows, but <c>OnLoad</c> has not succeeded. No player knows its name.</summary>
    public bool AwaitsLoad => _rows.Find(0) is { IsCopy: true, IsCreated: false };

    /// <summary>The game's reason; null while the room is not closed.</summary>
    public string? ClosedBecause => _rows.Find(0) is { IsClosed: true } room ? room.Reason : null;

    public bool IsPersistent => _rows.Find(0) is { IsKept: true };

    public RoomLock Lock => Rooms.LockOf(_transactor.Db);

    /// <summary>The seats that are held for matched players.</summary>
    public Table<MatchReservation, PeerId> Reservations => field ??= Matches.Reservations(_transactor.Db);

    public int Spectators => Presence.Spectators(_transactor.Db).Count;

    public bool IsSpectator(PeerId peer) => Presence.Spectators(_transactor.Db).Contains(peer);

    /// <summary>Runs <c>OnCreate</c>, unless it has run.</summary>
    /// <param name="options">Untrusted bytes; empty for the defaults.</param>
    /// <param name="creator">The creating player, or none if the server creates the room.</param>
    /// <param name="nowMs">The server's clock.</param>
    public CallOutcome Create(ReadOnlyMemory<byte> options, PeerId creator, long nowMs)
    {
        if (IsCreated)
            return new CallOutcome(RefusalCode.None, "", 0);
        var reducer = _transactor.Definition.FindReducer(Game.CreateName)!;
        if (options.IsEmpty && reducer.Arguments is not null)
            options = ReducerDefinition.NoArguments.ToArray();
        var bytesMax = WorldLimits.ArgumentBytesMax;
        if (options.Length > bytesMax)
            return new CallOutcome(RefusalCode.BadArguments, $"A room's options take at most {bytesMax} bytes.", 0);
        var decoding = _transactor.Decode(reducer, options.Span, out var read);
        return decoding.Code switch
        {
            RefusalCode.None => _transactor.Run(reducer, read!, options.Span, creator, nowMs),
            RefusalCode.BadArguments when read is null => decoding with
            {
                Text = $"These are not the room options of {_game.Name}.",
            },
            _ => decoding,
        };
    }

    /// <summary>
    /// The game's fields for the room list: empty if it has none, and null if the room is not to be listed.
    /// </summary>
    /// <exception cref="Exception">Whatever the game's method throws.</exception>
    public byte[]? Describe()
    {
        if (!IsCreated || ClosedBecause is not null)
            return null;
        if (_game.DescribeRoom is not { } describe)
            return [];
        var outer = ReducerContext.Enter(_transactor.Db.Reading);
        try
        {
            using var scope = _transactor.Db.Meter.BeginShort(_listingThrottle);
            var bytes = describe() is { } listing ? _game.ListingRecord!.Encode(listing) : null;
            return bytes?.Length > ListingBytesMax
                ? throw new InvalidOperationException(
                    $"The listing takes {bytes.Length} bytes; the limit is {ListingBytesMax}. Shorten its texts."
                )
                : bytes;
        }
        finally
        {
            ReducerContext.Enter(outer);
        }
    }
}
