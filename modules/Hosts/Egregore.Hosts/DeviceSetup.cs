using Egregore.Protocol;
using Egregore.Server;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Egregore.Hosts;

/// <summary>What a program supplies to a <see cref="DeviceServer"/>.</summary>
/// <param name="NewGame">Creates an instance of the game.</param>
/// <param name="Room">The room's name. If it is empty, or the game has no rooms, the main world runs.</param>
/// <param name="Owner">The player on this device.</param>
/// <param name="Files">What earlier runs have committed. They may come from a hostile host.</param>
/// <param name="TimeMs">The Unix time at which the clock starts, unless the room's last commit is later.</param>
/// <param name="RandomSeed">32 secret bytes, which are new in each run.</param>
/// <param name="OpenKey">Derives a key from its private scalar.</param>
/// <param name="OnCommit">Stores a commit, and then calls <see cref="DeviceServer.Stored"/>.</param>
/// <param name="OnFailed">The server did not start, or has stopped for good. This is the last call.</param>
internal sealed record DeviceSetup(
    Func<Game> NewGame,
    string Room,
    PeerId Owner,
    IEnumerable<KeyValuePair<string, byte[]>> Files,
    long TimeMs,
    byte[] RandomSeed,
    Func<byte[], ISigningKey> OpenKey,
    Action<Commit> OnCommit,
    Action<Exception> OnFailed
)
{
    public AuthorityOptions Options { get; init; } = new();

    /// <summary>Whether to end and delete the stored room of this name. Shared tables and saves stay.</summary>
    public bool IsNew { get; init; }

    /// <summary>A save file, from which a new room starts.</summary>
    public byte[]? Save { get; init; }

    /// <summary>
    /// Gets the players whom the game has admitted, whenever they change, and before the commit of that run. A player
    /// who has dropped counts until its grace period ends. Spectators do not count.
    /// </summary>
    public Action<IReadOnlyList<PeerId>> OnPlayers { get; init; } = static _ => { };

    public ILogger Log { get; init; } = NullLogger.Instance;
}

/// <summary>Changes of a device's files, which are stored together or not at all.</summary>
/// <param name="Number">It counts from 1 in each run of a server.</param>
/// <param name="TimeMs">The room's clock.</param>
/// <param name="Writes">Null deletes the key.</param>
internal sealed record Commit(long Number, long TimeMs, IReadOnlyList<KeyValuePair<string, byte[]?>> Writes);
