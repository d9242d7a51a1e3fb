using System.ComponentModel;
using System.Text;
using Egregore.Wire;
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
    /// The grace period: how long a player keeps its seat after <see cref="OnDrop"/>, 0 to 3,600 seconds. Default null:
    /// 30 seconds.
    /// </summary>
    public virtual int? GraceSeconds => null;

    /// <summary>
    /// How long an empty room is stored, in minutes, unless it is <see cref="Rooms.KeepRoom">marked to keep</see> or
    /// has a scheduled call. With 0, it is deleted when it goes to sleep. Default null: the server's
    /// <c>RoomKeepDays</c>, which is also the upper limit.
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

    // These transactions run only in games that use them.
    internal bool HandlesCreate => OptionsRecord is not null || IsOverridden(new Action<ReducerContext>(OnCreate));

    internal bool HandlesDrops => IsOverridden(OnDrop) || IsOverridden(OnReturn);

    internal bool FiltersChat => IsOverridden(OnChat);

    /// <summary>
    /// Runs as a reducer once in the lifetime of a room or of the main world, before its first <see cref="OnJoin"/>,
    /// call or loop. <c>ctx.Sender</c> is the player who creates it, or no player if the server does. A rejection
    /// reaches the creator. After a restart, it <see cref="ReducerContext.IsRebuild">rebuilds</see> its non-durable
    /// rows.
    /// </summary>
    /// <remarks>
    /// To take options, declare a nested partial record, and write <c>void OnCreate(ReducerContext ctx, Rules
    /// rules)</c> without <c>override</c>.
    /// </remarks>
    protected virtual void OnCreate(ReducerContext ctx) { }

    /// <summary>
    /// Runs as a reducer when a player's connection is lost: by a page reload, a closed tab, a network failure or a
    /// server restart. Either <see cref="OnReturn"/> follows, or <see cref="OnLeave"/> after the
    /// <see cref="GraceSeconds">grace period</see>.
    /// </summary>
    protected virtual void OnDrop(ReducerContext ctx) { }

    /// <summary>Runs as a reducer when a dropped player has reconnected within the grace period.</summary>
    protected virtual void OnReturn(ReducerContext ctx) { }

    /// <summary>
    /// Runs as a reducer in place of <see cref="OnJoin"/> for a spectator. A rejection refuses the spectator.
    /// </summary>
    protected virtual void OnSpectatorJoin(ReducerContext ctx) { }

    /// <summary>Runs as a reducer when a spectator leaves or loses its connection. There is no grace period.</summary>
    protected virtual void OnSpectatorLeave(ReducerContext ctx) { }

    /// <summary>
    /// Runs as a reducer for each chat message; <c>ctx.Sender</c> is its author. Returns the text that everybody
    /// receives, at most 1,024 bytes, or null to drop the message silently. A rejection drops it and tells the author.
    /// </summary>
    /// <remarks>A game that overrides it has no chat while the server is down.</remarks>
    protected virtual string? OnChat(ReducerContext ctx, string text) => text;

    /// <summary>Whether a peer is a spectator here. For reducers, queries and visibility methods.</summary>
    protected static bool IsSpectator(PeerId peer) => Presence.Spectators(ReducerContext.Current.Db).Contains(peer);

    /// <summary>
    /// A player's display name, from <see cref="OnJoin"/> on; otherwise the start of its id. A former player keeps it
    /// while a row that others can see has its id, for up to 1,000 players. Players choose it, so it is untrusted text.
    /// </summary>
    protected static string NameOf(PeerId player) => StoredNames.NameOf(ReducerContext.Current.Db, player);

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
            onCreate(ctx, options);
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

    private static bool IsOverridden(Delegate hook) => hook.Method.DeclaringType != typeof(Game);

    private void DefineRoom(WorldBuilder world)
    {
        Presence.Register(world, SpectatorsMax > 0, OnSpectatorJoin);
        world.Lifecycle(Presence.DropName, OnDrop);
        world.Lifecycle(Presence.ReturnName, OnReturn);
        world.Lifecycle<ChatText>(ChatName, (ctx, chat) => OnChat(ctx, chat.Text) is not { Length: > 0 } text ? null
            : Encoding.UTF8.GetByteCount(text) <= ProtocolLimits.ChatBytesMax ? Encoding.UTF8.GetBytes(text)
            : throw ctx.Reject("The message is too long."));
        if (OptionsRecord is not null)
            return;
        world.Lifecycle(CreateName, ctx =>
        {
            Rooms.MarkCreated(ctx, []);
            OnCreate(ctx);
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
