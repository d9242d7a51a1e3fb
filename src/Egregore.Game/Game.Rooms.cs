using System.ComponentModel;
using System.Text;
using Egregore.Protocol;
using Egregore.World;

namespace Egregore;

// The lifecycle of a room: its options, its entry in the room list, reconnects, spectators and chat.
public abstract partial class Game
{
    internal const string CreateName = "$create";
    internal const string ChatName = "$chat";

    /// <summary>
    /// The maximum number of spectators in one world or room, 0 to 1,000. They take no seat and have no position, and
    /// can call only reducers with <see cref="ReducerAttribute.Spectators"/>. Default 0: nobody may watch.
    /// </summary>
    public virtual int SpectatorsMax => 0;

    /// <summary>
    /// The maximum number of players on one device, 1 to 8. Each has a seat and an id of its own, and needs no account.
    /// Default 1. A game with zones allows only 1.
    /// </summary>
    public virtual int LocalPlayersMax => 1;

    /// <summary>
    /// The grace period: how long a player keeps its seat after <c>OnDrop</c>, 0 to 3,600 seconds. Default null:
    /// 30 seconds.
    /// </summary>
    public virtual int? GraceSeconds => null;

    /// <summary>
    /// How long an empty room is stored, in minutes, unless it is <see cref="Rooms.KeepRoom">marked to keep</see> or
    /// has a scheduled call. With 0, it ends when it would go to sleep. It may depend on the room. Default null: the
    /// server's <c>RoomKeepDays</c>, which is also the upper limit.
    /// </summary>
    public virtual int? RoomKeepMinutes => null;

    /// <summary>
    /// A room in which nobody has joined, moved, called or chatted for this many seconds slows down to one tick a
    /// second, so that fast loops skip runs. 10 to 86,400; default 120. Null: idle rooms run at the full rate.
    /// </summary>
    public virtual int? RoomIdleSeconds => 120;

    /// <summary>The record that <c>OnCreate</c> takes; null if it takes none.</summary>
    internal RoomRecord? OptionsRecord { get; private set; }

    /// <summary>The record that the game's listing method returns; null if there is no such method.</summary>
    internal RoomRecord? ListingRecord { get; private set; }

    /// <summary>Runs the listing method. The caller opens the tables.</summary>
    internal Func<object?>? DescribeRoom { get; private set; }

    internal bool HandlesCreate => OptionsRecord is not null || Hooks.HandlesCreate;

    /// <summary>For generated code: registers the <c>OnCreate</c> that takes options.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    protected void RegisterOptions<TOptions>(
        WorldBuilder world,
        Action<ReducerContext, TOptions> onCreate,
        Func<TOptions, string?>? validate = null
    )
        where TOptions : class, IFlatTable<TOptions>
    {
        OptionsRecord = RoomRecord.Of<TOptions>();
        world.Lifecycle(CreateName, Create, validate);

        byte[]? Create(ReducerContext ctx, TOptions options)
        {
            Rooms.MarkCreated(ctx, options.ToArray());
            Hooks.OnCreate(ctx, () => onCreate(ctx, options));
            return null;
        }
    }

    /// <summary>For generated code: registers the method that describes the room in the room list.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    protected void RegisterListing<TListing>(Func<TListing?> describe)
        where TListing : class, IFlatTable<TListing> =>
        (ListingRecord, DescribeRoom) = (RoomRecord.Of<TListing>(), describe);

    /// <summary>Serializes room options; null gives the defaults. The game must have been defined.</summary>
    /// <exception cref="ArgumentException">They are not the record that the game's <c>OnCreate</c> takes.</exception>
    internal byte[] EncodeOptions(object? options) =>
        options is null ? []
        : options.GetType() == OptionsRecord?.Type ? OptionsRecord.Encode(options)
        : throw new ArgumentException(
            $"The room options are a {options.GetType().Name}, but OnCreate of {GetType().Name} takes "
                + $"{(OptionsRecord is null ? "none" : $"a {OptionsRecord.Type.Name}")}.",
            nameof(options)
        );

    private void DefineRoom(WorldBuilder world)
    {
        Presence.Register(world, SpectatorsMax > 0, Hooks.OnSpectatorJoin);
        world.Lifecycle(Presence.DropName, Hooks.OnDrop);
        world.Lifecycle(Presence.ReturnName, Hooks.OnReturn);
        world.Lifecycle<ChatText>(ChatName, (ctx, chat) => Hooks.OnChat(ctx, chat.Text) is not { } text ? null
            : Encoding.UTF8.GetByteCount(text) <= ProtocolLimits.ChatBytesMax ? Encoding.UTF8.GetBytes(text)
            : throw ctx.Reject("The message is too long."));
        if (OptionsRecord is not null)
            return;
        world.Lifecycle(CreateName, ctx =>
        {
            Rooms.MarkCreated(ctx, []);
            Hooks.OnCreate(ctx);
        });
    }
}

/// <summary>A game's record for room options, or for its entry in the room list.</summary>
internal sealed class RoomRecord(Type type, TableSchema schema, Func<object, byte[]> encode)
{
    public Type Type => type;

    public TableSchema Schema => schema;

    public static RoomRecord Of<T>()
        where T : class, IFlatTable<T> => new(typeof(T), T.Schema, static value => ((T)value).ToArray());

    public byte[] Encode(object value) => encode(value);
}
