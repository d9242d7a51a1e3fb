using System.Collections.Concurrent;
using Egregore.Protocol;
using Egregore.World;
using Egregore.World.Journal;
using Egregore.World.Zones;

namespace Egregore.Server.Core.Zones;

/// <summary>Sends one zone's messages to others, and compares the two zones' tables.</summary>
/// <remarks>Belongs to the world's loop, where replies are handled as well.</remarks>
internal sealed class ZoneMessenger(WorldDefinition game, ZoneId here, IZoneTransport transport, Action wake)
{
    /// <summary>A handoff that was not confirmed is sent again after this time.</summary>
    public const int RetryMs = 500;

    private const int VersionsMax = 16;

    private readonly ConcurrentQueue<Action<long>> _waiting = new();
    private readonly GameLayouts _tables = new(game.Tables, [], []);

    // For each version of the game that has sent its tables, by their hash: whether its rows fit.
    private readonly Dictionary<uint, bool> _versions = [];

    // The zones that have not taken our last rows, perhaps because they do not know this version.
    private readonly HashSet<ZoneId> _uninformed = [];
    private uint? _tablesHash;

    private uint TablesHash => _tablesHash ??= JournalFormat.Crc32C(_tables.Bytes.Span);

    /// <summary>Whether a message's rows mean the same here as in its sender; null if that is not known yet.</summary>
    public bool? Fits(ZoneMessage message)
    {
        if (message is { Handoff: null, News: null } || message.TablesHash == TablesHash)
            return true;
        if (message.Schemas.IsEmpty)
            return _versions.TryGetValue(message.TablesHash, out var fits) ? fits : null;
        if (_versions.Count == VersionsMax)
            _versions.Clear();
        return _versions[message.TablesHash] = _tables.FindMismatch(message.Schemas.Span) is null;
    }

    /// <summary>Runs something in the loop's next iteration. Any thread.</summary>
    public void Later(Action<long> action)
    {
        _waiting.Enqueue(action);
        wake();
    }

    /// <summary>Handles the replies that have come.</summary>
    public void Run(long nowMs)
    {
        while (_waiting.TryDequeue(out var action))
            action(nowMs);
    }

    /// <summary>Sends a message. One of the two callbacks is later called with the current time.</summary>
    public void Post(ZoneId zone, ZoneMessage message, Action<ZoneReply, long> done, Action<string, long> missed)
    {
        var hasRows = message is not { Handoff: null, News: null };
        var own = message with
        {
            FromX = here.X,
            FromZ = here.Z,
            TablesHash = hasRows ? TablesHash : 0,
            Schemas = hasRows && _uninformed.Remove(zone) ? _tables.Bytes : default,
        };
        transport.Send(zone, own.ToArray(), (bytes, failure) => Later(nowMs => End(bytes, failure, nowMs)));

        void End(byte[]? bytes, string? failure, long nowMs)
        {
            if (failure is not null || ZoneReply.TryRead(bytes, out var reply) != VerifyError.None)
            {
                if (hasRows)
                    _uninformed.Add(zone);
                missed(failure ?? "not a zone's reply", nowMs);
                return;
            }

            done(reply!, nowMs);
        }
    }
}
