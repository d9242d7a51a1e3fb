using Egregore.Authority.Identity;
using Egregore.Authority.Routing;
using Egregore.Authority.Sessions;
using Egregore.Modules;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Authority;

// Sessions follow their accounts: roles reach the reducers, and a revoked device or a banned player has to leave.
internal sealed partial class WorldAuthority
{
    // All null or empty in a game without accounts.
    private readonly AccountDirectory? _accounts;
    private readonly IAccountRules? _accountRules;
    private readonly ReadOnlyMemory<byte> _serverKey;
    private Func<PeerId, bool>? _isHere;

    /// <summary>Why a device may not play as this player; null: it may.</summary>
    private (RefusalCode Code, string Text)? RefusalOf(Login login, PeerId player, long nowMs) =>
        login.Refusal
        ?? (
            login.Player != player ? (RefusalCode.SignedOut, "This device now plays as another player.")
            : _accountRules?.Refusal(login.Account, nowMs) is { } text ? (RefusalCode.SignInRequired, text)
            : null
        );

    /// <summary>Call it before a session opens, so that <c>OnCreate</c> and <c>OnJoin</c> see the account.</summary>
    private void StoreAccount(Login login, long nowMs)
    {
        if (_accounts is null)
            return;
        StoredAccounts.Evict(_truth, _isHere ??= player => _sessions.Find(player) is not null, nowMs);
        StoredAccounts.Keep(_truth, login.Player, login.Account, nowMs);
    }

    /// <summary>A write is undone if the journal fails, and that must not bring back a revoked role.</summary>
    private void RestoreAccount(Session session, long nowMs)
    {
        if (_accounts is not null && session.Login is { } login)
            StoredAccounts.Keep(_truth, session.Peer, login.Account, nowMs);
    }

    private void FollowAccounts(long nowMs)
    {
        if (_accounts is null)
            return;
        foreach (var session in _sessions.All)
        {
            if (session.Login is not { } login || session.IsLookedUp)
                continue;
            RestoreAccount(session, nowMs);
            if (!_accounts.IsCurrent(login))
                LookUp(session, login);
        }
    }

    private void LookUp(Session session, Login old)
    {
        session.IsLookedUp = true;
        _accounts!.Find(old.Device, login => Post(() => Apply(login), _ => session.IsLookedUp = false));

        void Apply(Login? login)
        {
            session.IsLookedUp = false;
            // While the store does not answer, the player plays on, and the next sweep asks again.
            if (login is null || !session.IsOpen || !ReferenceEquals(session.Login, old))
                return;
            if (RefusalOf(login, session.Peer, NowMs) is var (code, text))
            {
                if (code == RefusalCode.Removed && Moderation is not null)
                    Moderation.Kick(session.Peer, text);
                else
                    EndNow(session, code, text, CloseStatus.Policy, NowMs);
                return;
            }

            session.Login = login;
            RestoreAccount(session, NowMs);
        }
    }
}
