using Egregore.Modules;
using Egregore.Npcs.Protocol;
using Egregore.Protocol;
using Egregore.World;

namespace Egregore.Npcs;

/// <summary>
/// A mind that plays a real client, for load tests. It reads the client's cache, keeps its memory in the process, and
/// is not told about events or refused calls.
/// </summary>
internal sealed class ClientMind : MindView, IClientBot
{
    private const int MemoriesMax = 64;

    private readonly IMotion _motion;
    private readonly Mind _mind;
    private readonly Walker _walker;
    private readonly Navigator _navigator;
    private readonly byte[] _state;
    private IEnumerable<(PeerId Id, Position At, bool IsBot)> _others = [];
    private long _dueMs;

    public ClientMind(NpcKind kind, Database rows, PeerId id, string name, Position home, ulong seed)
        : base(kind, id)
    {
        (Name, Home, Seed, _motion) = (name, home, seed, (IMotion)rows.Definition.Motion!);
        _mind = new Mind(rows);
        _walker = new Walker(_motion, _mind, this);
        _navigator = new Navigator(_motion, rows);
        _state = new byte[_motion.StateSizeBytes];
    }

    public override ReadOnlySpan<byte> State => _state;

    public override Route Route => _walker.Route;

    public IEnumerable<ReducerCall> Think(
        ReadOnlySpan<byte> state,
        IEnumerable<(PeerId Id, Position At, bool IsBot)> others,
        long nowMs
    )
    {
        if (nowMs < _dueMs)
            return [];
        // The seed spreads the thoughts of many clients over the period.
        _dueMs = nowMs + Kind.ThinkMs - ((nowMs + (long)(Seed % 60_000)) % Kind.ThinkMs);
        (_others, SpawnedMs) = (others, SpawnedMs == 0 ? nowMs : SpawnedMs);
        state.CopyTo(_state);
        var decision = _mind.Think(this, nowMs);
        Plan = decision.Plan;
        _walker.Set(decision.Route, decision.Input, nowMs);
        foreach (var note in decision.Notes)
            Memories = [.. Mind.ApplyNote(Memories, this, note, nowMs).TakeLast(MemoriesMax)];
        return decision.Calls.Select(call => new ReducerCall(call.Reducer, call.Arguments));
    }

    public void ChooseInput(ReadOnlySpan<byte> state, Span<byte> input, long nowMs)
    {
        state.CopyTo(_state);
        if (_walker.NeedsPath)
            _walker.TryFindPath(_navigator, nowMs);
        _walker.ChooseInput(state, input, nowMs);
    }

    public override void FindNearby(List<(PeerId Id, Position At, bool IsBot)> seen) =>
        seen.AddRange(_others.Where(other => _motion.GroundDistance(_motion.Position(State), other.At) <= Kind.Sight));

    public override SeenPlayer? Locate(PeerId player) =>
        _others
            .Where(other => other.Id == player)
            .Select(other => new SeenPlayer(other.Id, other.At, other.IsBot))
            .FirstOrDefault();

    public override TRow[] Read<TRow>(Table table, byte[]? key) => [.. Candidates(table, key, _motion).Cast<TRow>()];
}
