namespace Egregore.Server.Takeovers;

/// <summary>Different versions of the engine exchange this record and its reply, so only add members.</summary>
/// <param name="Port">The sender's private port; 0 if it does not listen yet.</param>
internal sealed record TakeoverRequest(int Port)
{
    public string World { get; init; } = "";
    public string? Reducer { get; init; }
    public bool Creates { get; init; }

    /// <summary>A call's arguments, a room's command, a request of the console, or changed sanctions.</summary>
    public byte[]? Bytes { get; init; }
}

/// <summary>Another server that uses the same data folder.</summary>
/// <param name="Port">Its private port.</param>
/// <param name="Build">Its version.</param>
/// <param name="IsDraining">Whether it has been taken over.</param>
/// <param name="Rooms">The rooms that it has not released yet, with the ids of their players.</param>
internal sealed record Predecessor(int Port, string Build, bool IsDraining, Dictionary<string, string[]> Rooms)
{
    /// <summary>The public ports that it listens on.</summary>
    public int[] Ports { get; init; } = [];

    /// <summary>Its sanctions since the last reply.</summary>
    public byte[]? Sanctions { get; init; }
}
