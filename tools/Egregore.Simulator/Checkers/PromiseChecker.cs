using System.Text;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Simulator.Checkers;

/// <summary>
/// Checks <see cref="Property.Order"/> and <see cref="Property.Refusal"/>. It reads a journal, and compares each
/// transaction with the rows before it, so it covers every reducer and every way of calling one.
/// </summary>
internal sealed class PromiseChecker
{
    private readonly Dictionary<ulong, uint> _lastRequests = [];
    private Database _rows = null!;
    private Failure? _failure;

    private bool IsClosed => Rooms.StateOf(_rows) is { IsClosed: true };

    public static Failure? Check(string world, WorldDefinition definition, IJournalStore journal)
    {
        var checker = new PromiseChecker();
        var loading = new WorldRecovery.Loading(definition.ForServer(), journal, new RecoveryOptions())
        {
            FromOldest = true,
            Loaded = target => checker._rows = target.Db,
            Visitor = checker.Visit,
        };
        loading.Run();
        return checker._failure is { } failure ? failure with { Detail = $"'{world}': {failure.Detail}" } : null;
    }

    private void Visit(in RecordView record)
    {
        var name = Encoding.UTF8.GetString(record.Reducer);
        var reducer = _rows.Definition.FindReducer(name);
        var problem = record.Kind switch
        {
            RecordKind.Action when record.Request != 0 && reducer is not null => CheckPlayersCall(record, reducer),
            RecordKind.Action when reducer is not null => CheckServersCall(reducer),
            RecordKind.Scheduled => CheckTimer(record),
            RecordKind.Connect when IsClosed => (Property.Refusal, "somebody has joined a closed room"),
            RecordKind.Connect when IsBanned(record) => (Property.Refusal, "a banned player has joined"),
            _ => null,
        };
        if (problem is var (property, summary))
            _failure ??= new Failure(property, summary, $"transaction {record.Transaction}, {name}");
    }

    private bool IsBanned(in RecordView record) =>
        _rows.Table<KeptBan, PeerId>().Find(record.Sender)?.Until > record.WorldTimeMs;

    private (Property, string)? CheckPlayersCall(in RecordView record, ReducerDefinition reducer)
    {
        var last = _lastRequests.GetValueOrDefault(record.Session);
        _lastRequests[record.Session] = record.Request;
        if (record.Request <= last)
            return (Property.Order, "a call has overtaken an earlier one of its session");
        if (IsClosed)
            return (Property.Refusal, "a player's call has run in a closed room");
        if (reducer.IsInternal)
            return (Property.Refusal, "a player has called an internal reducer");
        return Presence.Spectators(_rows).Contains(record.Sender) && !reducer.IsForSpectators
            ? (Property.Refusal, "a spectator has played")
            : null;
    }

    private (Property, string)? CheckServersCall(ReducerDefinition reducer)
    {
        if (IsClosed && (reducer.EveryMs > 0 || reducer.Name == EngineNames.Tick))
            return (Property.Refusal, "a loop has run in a closed room");
        // The engine and its modules store their state until the world stops.
        var isOfGame =
            reducer.Name
            is not (['$', ..] or ['k', 'e', 'e', 'p', '_', ..] or "store_npc_states" or Operator.RetryName);
        return isOfGame && RoomEnds.PhaseOf(_rows) == RoomPhase.Ended
            ? (Property.Order, "a reducer has run after its room's end")
            : null;
    }

    private (Property, string)? CheckTimer(in RecordView record)
    {
        if (record.WorldTimeMs < record.ScheduledAtMs)
            return (Property.Order, "a timer has run before its time");
        var first = _rows.Table(_rows.Definition.Scheduled).Rows.FirstOrDefault();
        return first is not null && ScheduledCalls.IdOf(first) == new ScheduledId(record.ScheduledAtMs, record.Session)
            ? null
            : (Property.Order, "a timer has run before one that was due earlier");
    }
}
