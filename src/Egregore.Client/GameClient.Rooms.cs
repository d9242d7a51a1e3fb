using Egregore.Client.Internal;
using Egregore.Protocol;

namespace Egregore.Client;

// The room list, and spectators.
public sealed partial class GameClient
{
    /// <summary>
    /// Raised in <see cref="Update"/> when the server refuses a message other than a call, such as a muted player's
    /// chat. The text is for the player.
    /// </summary>
    public event Action<string>? NoticeReceived;

    /// <summary>Whether this client only watches.</summary>
    public bool IsSpectator => ClientCore.IsSpectator;

    /// <summary>Whether the game's <c>[Bot]</c> method plays a seat: a bot's, or a dropped player's.</summary>
    public bool BotPlays(PeerId seat) => BotSeats.Find(ClientCore.Cache.Db, seat) is not null;

    /// <summary>The spectators of this world, by id. <see cref="NameOf"/> gives their names.</summary>
    public IReadOnlyList<PeerId> Spectators =>
        [.. Table<KeptSpectator, PeerId>().Rows.Select(spectator => Presence.IdOf(spectator.Id))];

    /// <summary>Fetches the room list. For a live list, call it about once a second.</summary>
    /// <param name="server">The server's URL, including any path prefix.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <exception cref="HttpRequestException">The server is unreachable or refuses; the message says why.</exception>
    public static async Task<IReadOnlyList<ListedRoom>> ListRoomsAsync(
        Uri server,
        CancellationToken cancellationToken = default
    ) => [.. (await FetchRoomsAsync(server, cancellationToken)).Select(room => room.ToRoom())];

    /// <summary>Fetches the room list, with what the game's <c>[RoomListing]</c> method returns.</summary>
    /// <inheritdoc cref="ListRoomsAsync(Uri, CancellationToken)"/>
    /// <exception cref="InvalidOperationException">The server's game has no such method.</exception>
    public static async Task<IReadOnlyList<ListedRoom<TListing>>> ListRoomsAsync<TListing>(
        Uri server,
        CancellationToken cancellationToken = default
    )
        where TListing : class, IFlatTable<TListing> =>
        [
            .. (await FetchRoomsAsync(server, cancellationToken)).Select(room =>
                room.ToRoom().With<TListing>(room.Listing)
            ),
        ];

    private static Task<ListReply[]> FetchRoomsAsync(Uri server, CancellationToken cancel) =>
        RequestAsync(server, login => login.RoomsAsync(cancel), cancel);

    private static async Task<T> RequestAsync<T>(
        Uri server,
        Func<ServerLogin, Task<T>> request,
        CancellationToken cancel
    )
    {
        using var http = ServerLogin.CreateHttpClient(server);
        try
        {
            return await request(new ServerLogin(http));
        }
        catch (Exception e) when (ServerLogin.ExplainOutage(server, e, cancel) is { } outage)
        {
            throw outage;
        }
    }
}
