using Egregore.Server.Core.Sessions;

namespace Egregore.Server.Core.Matchmaking;

/// <summary>The rooms and the timer of a <see cref="Matchmaker"/>. Callbacks run later, once, on any thread.</summary>
internal interface IMatchmakerContext
{
    void After(int delayMs, Action action);

    /// <summary>
    /// Lists the matches that accept waiting players. The list may be a second old, and is empty after a failure.
    /// </summary>
    void ListVacancies(Action<IReadOnlyList<MatchVacancy>> done);

    /// <summary>
    /// Sends a seat reservation to a match. If the match cannot be reached, the answer is a refusal that says why.
    /// </summary>
    /// <param name="room">The match's room, or null to create a match.</param>
    /// <param name="addresses">
    /// The players' addresses. A new match is charged to the first address that is within its room quota.
    /// </param>
    /// <param name="order">The seats to reserve.</param>
    /// <param name="done">Gets the room's name, and its answer.</param>
    void Place(string? room, string[] addresses, RoomOrder order, Action<string, RoomAnswer> done);
}
