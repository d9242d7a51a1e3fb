using Egregore.Authority.Sessions;

namespace Egregore.Authority.Matchmaking;

/// <summary>The rooms and the timer of a <see cref="Matchmaker"/>. Callbacks run later, once, on any thread.</summary>
internal interface IMatchHost
{
    void After(int delayMs, Action action);

    /// <summary>
    /// Lists the matches that take waiting players. The list may be a second old; after a failure, empty.
    /// </summary>
    void ListVacancies(Action<IReadOnlyList<MatchVacancy>> done);

    /// <summary>
    /// Gives a match an order. If the match cannot be reached, the answer is a refusal that says why.
    /// </summary>
    /// <param name="room">Null: creates a match.</param>
    /// <param name="addresses">Those of its players. A new match counts for the first that may have another.</param>
    /// <param name="order">The seats to reserve.</param>
    /// <param name="done">Gets the room's name, and its answer.</param>
    void Place(string? room, string[] addresses, RoomOrder order, Action<string, RoomAnswer> done);
}
