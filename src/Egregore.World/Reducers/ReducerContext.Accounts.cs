namespace Egregore;

/// <content>Accounts and roles.</content>
public sealed partial class ReducerContext
{
    /// <summary>The caller's account. In a prediction, and without a caller, it is a guest's.</summary>
    /// <exception cref="InvalidOperationException">The game does not list <c>AccountsModule</c>.</exception>
    public PlayerAccount Account => AccountOf(Sender);

    /// <summary>
    /// Any player's account. For a player who has left, it is the last version that this world saw; a world remembers a
    /// thousand such accounts. An unknown player is a guest, and so is everybody in a prediction.
    /// </summary>
    /// <exception cref="InvalidOperationException">The game does not list <c>AccountsModule</c>.</exception>
    public PlayerAccount AccountOf(PeerId player) =>
        Db.Accounts.Find(player) is { } row ? new(row.Created, row.Providers, row.Roles) : PlayerAccount.Guest;

    /// <summary>
    /// Rejects a player without the role. The server's own calls pass. Predictions pass too, because they cannot check
    /// roles.
    /// </summary>
    internal void RequireRole(string role)
    {
        if (!IsPrediction && !Sender.IsNone && !Account.Roles.Contains(role))
        {
            throw new ReducerRejectedException($"This needs the role {role}.");
        }
    }
}
