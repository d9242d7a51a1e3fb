using System.ComponentModel;
using Egregore.Wire;

namespace Egregore.World.Client;

/// <summary>What a <see cref="ClientCache"/> has subscribed to, and which of those rows have arrived.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ClientSubscriptions
{
    private readonly Database _db;
    private readonly List<Subscribe> _subscriptions = [];
    private readonly List<Subscribe> _cancelled = [];
    private readonly HashSet<uint> _awaited = [];
    private readonly HashSet<uint> _unanswered = [];
    private readonly HashSet<uint> _answered = [];
    private readonly Dictionary<uint, Subscribe> _known = [];
    private readonly HashSet<string> _unread = new(StringComparer.Ordinal);
    private readonly List<Subscribe> _toResend = [];

    internal ClientSubscriptions(Database db) => _db = db;

    internal int Count => _subscriptions.Count;

    /// <summary>Whether a resync still waits for the first rows of a subscription.</summary>
    internal bool IsAwaited => _awaited.Count > 0;

    /// <summary>
    /// The number of tables for which a patch did not fit. The server sends their full rows from then on.
    /// </summary>
    public int UnreadTables => _unread.Count;

    /// <summary>
    /// Records a Subscribe, to resend after a reconnect. A later one with the same id replaces it, and a cancel removes
    /// it.
    /// </summary>
    /// <returns>
    /// The message for the host to send. It includes the table's schema, so that the server can send changes as
    /// patches.
    /// </returns>
    public Subscribe Add(Subscribe subscribe)
    {
        if (!_unread.Contains(subscribe.TableName))
        {
            subscribe = subscribe with { RowSchema = _db.Find(subscribe.TableName)?.Definition.Schema.Hash ?? 0 };
        }
        _subscriptions.RemoveAll(known => known.Id == subscribe.Id);
        _cancelled.RemoveAll(known => known.Id == subscribe.Id);
        if (!subscribe.Cancel)
        {
            _subscriptions.Add(subscribe);
            _unanswered.Add(subscribe.Id);
        }
        else
        {
            _cancelled.Add(subscribe);
            _awaited.Remove(subscribe.Id);
            if (_known.Remove(subscribe.Id, out var known))
            {
                UpdateKnownAreas(known.TableName);
            }
        }
        return subscribe;
    }

    /// <summary>
    /// Whether all rows of a subscription, as last requested, are in the cache. Until then, a missing row may
    /// still arrive.
    /// </summary>
    public bool IsComplete(uint subscription) =>
        !_unanswered.Contains(subscription) && _subscriptions.Exists(known => known.Id == subscription);

    /// <summary>The subscriptions whose rows have not arrived, to send again after a message was dropped.</summary>
    public List<Subscribe> Incomplete() =>
        _subscriptions.FindAll(known => _unanswered.Contains(known.Id) || _awaited.Contains(known.Id));

    /// <summary>
    /// Returns the subscriptions to resend because patches did not fit, if any. Call it after
    /// <see cref="ClientCache.Receive"/>. The server then resends all rows of these tables.
    /// </summary>
    public IReadOnlyList<Subscribe> TakeAgain()
    {
        if (_toResend.Count == 0)
        {
            return [];
        }
        Subscribe[] again = [.. _toResend];
        _toResend.Clear();
        return again;
    }

    /// <summary>Removes a refused subscription. Returns whether a resync was waiting for it.</summary>
    internal bool Remove(uint id)
    {
        _subscriptions.RemoveAll(known => known.Id == id);
        return _awaited.Remove(id);
    }

    /// <summary>Returns the messages for a new connection.</summary>
    /// <param name="resumed">Whether the server still has the subscriptions.</param>
    /// <param name="isResync">Whether the cache waits for the first rows of all of them.</param>
    internal List<(Kind, byte[])> Reconnect(bool resumed, bool isResync)
    {
        _toResend.Clear();
        _awaited.Clear();
        _answered.Clear();
        if (!resumed)
            _cancelled.Clear();
        if (isResync)
            _awaited.UnionWith(_subscriptions.Select(subscribe => subscribe.Id));
        // Resend even in a resumed session, because the last subscriptions may have been lost with the connection.
        // Those that the server already has cost nothing.
        var send = new List<(Kind, byte[])>();
        foreach (var subscribe in _cancelled.Concat(_subscriptions))
            send.Add((Kind.Subscribe, subscribe.ToArray()));
        return send;
    }

    /// <summary>Called when a subscription's first rows have arrived but are not applied yet.</summary>
    internal void OnAnswered(uint id)
    {
        _answered.Add(id);
        _awaited.Remove(id);
    }

    /// <summary>Called when all received rows have been applied to the tables.</summary>
    internal void OnApplied()
    {
        _unanswered.ExceptWith(_answered);
        foreach (var subscribe in _subscriptions)
        {
            if (!_answered.Contains(subscribe.Id))
                continue;
            _known[subscribe.Id] = subscribe;
            UpdateKnownAreas(subscribe.TableName);
        }

        _answered.Clear();
    }

    /// <summary>Requests all rows of a table again, because a patch did not fit.</summary>
    internal void RequestFullRows(string table)
    {
        if (!_unread.Add(table))
        {
            return;
        }
        for (var i = 0; i < _subscriptions.Count; i++)
        {
            if (_subscriptions[i].TableName == table)
            {
                _subscriptions[i] = _subscriptions[i] with { RowSchema = 0 };
                _toResend.Add(_subscriptions[i]);
            }
        }
    }

    /// <summary>Tells a table which of its cells are complete.</summary>
    private void UpdateKnownAreas(string name)
    {
        if (_db.Find(name) is { } table)
        {
            table.Known =
            [
                .. _known
                    .Values.Where(subscribe => subscribe.TableName == name && subscribe.Index.Length == 0)
                    .Select(subscribe =>
                        subscribe.Area
                            ? new KnownArea(new Cell(subscribe.CellX, subscribe.CellZ), subscribe.Radius)
                            : KnownArea.Everywhere
                    ),
            ];
        }
    }
}
