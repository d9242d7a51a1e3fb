namespace Egregore.Server.Operations;

/// <summary>What the console can ask of a node. Append only: nodes of two versions run during a deploy.</summary>
internal enum NodeOperation
{
    Load,
    Rooms,
    Room,
    Rows,
    Log,
    Modules,
    Replay,
    Incidents,
    Evidence,
    Locate,
    Kick,
    Announce,
    RefreshSanctions,
    AcceptLoss,
}

/// <summary>A request to every node. One that does not run the room, or has nothing to say, answers null.</summary>
internal sealed record NodeRequest(NodeOperation Operation, string? Room = null)
{
    public string Text { get; init; } = "";

    public string? Player { get; init; }

    public string[] Players { get; init; } = [];

    public int Number { get; init; }
}
