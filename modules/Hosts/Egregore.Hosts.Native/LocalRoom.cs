using System.Security.Cryptography;
using Egregore.Client;
using Egregore.Client.Environments;
using Egregore.Protocol;
using static Egregore.Client.RoomChoice;

namespace Egregore.Hosts;

/// <summary>A room that runs inside a native game, without a server or a network.</summary>
/// <remarks>The room runs within <see cref="GameClient.Update"/>, on the game's thread.</remarks>
/// <example>
/// <code>
/// using var room = await LocalRoom.StartAsync(() => new MyGame(), new() { Folder = "saves" });
/// while (IsRunning)
///     room.Client.Update();
/// </code>
/// </example>
public sealed class LocalRoom : IAsyncDisposable, IDisposable
{
    private const string KeyFile = "player.key";
    private const int NewNameLength = 8;

    private readonly RoomClock _clock;
    private readonly FolderStore? _store;

    private LocalRoom(GameClient client, RoomClock clock, FolderStore? store) =>
        (Client, _clock, _store) = (client, clock, store);

    /// <summary>The player's client, which works as it does with a server.</summary>
    public GameClient Client { get; }

    /// <summary>Whether the room's time stands still. Calls are still answered, so a pause menu can save.</summary>
    public bool IsPaused
    {
        get => _clock.IsPaused;
        set => _clock.IsPaused = value;
    }

    /// <summary>Why the folder cannot be written, or null. Calls wait meanwhile, and the room keeps trying.</summary>
    public string? StorageProblem => _store?.Problem;

    /// <summary>Starts or continues a room, and completes when the player is in it.</summary>
    /// <param name="newGame">Creates an instance of the game. The client and the room each need their own.</param>
    /// <param name="options">Folder, name and room.</param>
    /// <param name="time">The clock. Default: the system clock.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    /// <exception cref="IOException">The folder cannot be read or written, or another room has it open.</exception>
    /// <exception cref="InvalidDataException">The folder or the save is damaged.</exception>
    /// <exception cref="ArgumentException">The save slot is empty, or the room options are not the game's.</exception>
    /// <exception cref="ReducerRejectedException">The game has refused the player or the save.</exception>
    /// <exception cref="EgregoreEnvironmentException">The game or the choice of room needs a server.</exception>
    public static async Task<LocalRoom> StartAsync(
        Func<Game> newGame,
        LocalRoomOptions? options = null,
        TimeProvider? time = null,
        CancellationToken cancellationToken = default
    )
    {
        options ??= new();
        var game = newGame();
        var name = NameOf(options.Room, game);
        var clock = new RoomClock(time ?? TimeProvider.System);
        var store = options.Folder is null ? null : new FolderStore(options.Folder);
        try
        {
            var key = NativeKey.Load(InFolder(KeyFile));
            var save = SaveOf(options.Room, store, PeerId.FromPublicKey(key.PublicKey.Span));
            var host = new LocalRoomPlatform(newGame, name, save, options, key, clock, store);
            var joining = new GameClientOptions
            {
                Name = options.Name,
                RoomOptions = options.RoomOptions,
                Cache = options.Cache,
                ModulesFolder = InFolder("modules"),
            };
            var client = await GameClient.JoinAsync(
                host,
                game,
                key,
                options.Seed,
                name,
                joining,
                clock,
                cancellationToken
            );
            host.HasJoined = true;
            return new LocalRoom(client, clock, store);
        }
        catch
        {
            store?.Dispose();
            throw;
        }

        string? InFolder(string file) => options.Folder is null ? null : Path.Combine(options.Folder, file);
    }

    /// <summary>The used save slots in a folder, in order. A room may have the folder open.</summary>
    /// <exception cref="IOException">The folder cannot be read.</exception>
    /// <exception cref="InvalidDataException">The folder is damaged.</exception>
    public static IReadOnlyList<SavedRoom> ListSaves(string folder) =>
        [.. DeviceSaves.List(FolderStore.Read(folder), OwnerOf(folder))];

    /// <summary>A slot as a file for <see cref="FromFile"/>; null if the slot is empty.</summary>
    /// <inheritdoc cref="ListSaves" path="/exception"/>
    public static byte[]? ReadSave(string folder, int slot) =>
        DeviceSaves.FileOf(FolderStore.Read(folder), OwnerOf(folder), slot);

    /// <summary>Stores the room, and closes the folder. The player keeps its seat for the next start.</summary>
    public ValueTask DisposeAsync() => Client.DisposeAsync();

    /// <inheritdoc cref="DisposeAsync"/>
    public void Dispose() => Client.Dispose();

    private static string NameOf(RoomChoice? room, Game game) =>
        room switch
        {
            null => "",
            { Source: RoomSource.Match } => throw new EgregoreEnvironmentException(
                "Matchmaking needs a server. Use GameClient.JoinAsync, or start a room with RoomChoice.NewPrivate."
            ),
            _ when game.PlayersMax == 0 => "",
            _ => room.Name ?? RandomNumberGenerator.GetHexString(NewNameLength, lowercase: true),
        };

    private static byte[]? SaveOf(RoomChoice? room, FolderStore? store, PeerId owner) =>
        room switch
        {
            { Slot: { } slot } => (store is null ? null : DeviceSaves.FileOf(store.Files, owner, slot))
                ?? throw new ArgumentException($"Save slot {slot} is empty. LocalRoom.ListSaves lists the used ones."),
            { Source: RoomSource.Save } => room.File.ToArray(),
            _ => null,
        };

    private static PeerId OwnerOf(string folder)
    {
        var path = Path.Combine(folder, KeyFile);
        using var key = File.Exists(path) ? NativeKey.Load(path) : null;
        return key is null ? default : PeerId.FromPublicKey(key.PublicKey.Span);
    }
}
