using Egregore.Server.Core.Shared;
using Egregore.Server.Operations;
using Egregore.World.Journal;

namespace Egregore.Server;

/// <content>A player's account-scoped rows. These methods work on any node of a cluster.</content>
public sealed partial class EgregoreWorlds
{
    private const int LeaseRetryMs = 100;

    /// <summary>
    /// What <see cref="ExportAccountAsync"/> leaves out unless it includes private data: the names of tables, and of
    /// fields as <c>table.field</c>.
    /// </summary>
    public IReadOnlyList<string> ExportOmissions => _shared.Data?.ExportOmissions ?? [];

    /// <summary>Returns a player's rows of all account-scoped tables, by the tables' names.</summary>
    /// <param name="player">The player, who need not be online.</param>
    /// <param name="includePrivate">
    /// Whether to include what the game hides from the player. Otherwise private fields are empty, and hidden tables
    /// are missing, unless a table is <see cref="TableAttribute.Exported"/>.
    /// </param>
    /// <exception cref="InvalidOperationException">The shared tables cannot be read at the moment.</exception>
    public Task<IReadOnlyDictionary<string, IReadOnlyList<object>>> ExportAccountAsync(
        PeerId player,
        bool includePrivate = false
    ) =>
        OffThreadAsync(() =>
            _shared.Data?.Export(player, includePrivate) ?? new Dictionary<string, IReadOnlyList<object>>()
        );

    /// <summary>
    /// Deletes a player's rows of all account-scoped tables, and its name on leaderboards and in the console, and
    /// withdraws its listings. It completes when that is durable, and may be repeated. Rooms keep their own rows.
    /// </summary>
    /// <exception cref="InvalidOperationException">The shared tables cannot be written at the moment.</exception>
    public async Task DeleteAccountRowsAsync(PeerId player)
    {
        for (var waitedMs = 0; !await OffThreadAsync(TryDelete); waitedMs += LeaseRetryMs)
        {
            if (waitedMs > SharedData.WaitMsMax)
            {
                throw new InvalidOperationException(
                    "The shared tables are unavailable: another region holds the rows."
                );
            }
            await Task.Delay(LeaseRetryMs);
        }

        bool TryDelete()
        {
            if (_shared.Data?.TryDelete(player) == false)
                return false;
            Task[] rest = [_players.DeleteAsync(player), .. _playerData().Select(module => module.EraseAsync(player))];
            Task.WhenAll(rest).GetAwaiter().GetResult();
            return true;
        }
    }

    private static async Task<T> OffThreadAsync<T>(Func<T> run)
    {
        try
        {
            return await Task.Run(run);
        }
        catch (Exception exception) when (exception is JournalStoreException || ConsoleDatabase.IsOutage(exception))
        {
            throw new InvalidOperationException($"The shared tables are unavailable: {exception.Message}", exception);
        }
    }
}
