using Egregore.Authority.Faults;
using Egregore.Authority.Routing;
using Egregore.Authority.Sessions;
using Egregore.Modules;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Authority.Identity;

/// <summary>
/// Synchronizes a world with its players' accounts: reducers see the current roles, and a revoked device or a banned
/// player is disconnected.
/// </summary>
/// <param name="world">The world.</param>
/// <param name="accounts">Null in a game without accounts.</param>
internal sealed class AccountSync(WorldAuthority world, AccountDirectory? accounts)
{
    private readonly IAccountRules? _rules = world.Game.AccountRules;

    /// <summary>Why a device may not play as this player, or null if it may.</summary>
    public (RefusalCode Code, string Text)? RefusalOf(Login login, PeerId player, long nowMs) =>
        login.Refusal
        ?? (
            login.Player != player ? (RefusalCode.SignedOut, "This device now plays as another player.")
            : _rules?.Refusal(login.Account, nowMs) is { } text ? (RefusalCode.SignInRequired, text)
            : null
        );

    /// <summary>Call it before a session opens, so that <c>OnCreate</c> and <c>OnJoin</c> see the account.</summary>
    public void Store(Login login, long nowMs)
    {
        if (accounts is null)
            return;
        StoredAccounts.Evict(world.Transactor, player => world.Sessions.Find(player) is not null, nowMs);
        StoredAccounts.Keep(world.Transactor, login.Player, login.Account, nowMs);
    }

    /// <summary>A write is undone if the journal fails, and that must not bring back a revoked role.</summary>
    public void Restore(Session session, long nowMs)
    {
        if (accounts is not null && session.Login is { } login)
            StoredAccounts.Keep(world.Transactor, session.Peer, login.Account, nowMs);
    }

    /// <summary>
    /// Runs one of the engine's reducers for a player who need not be here, unless its account may not play.
    /// Any thread.
    /// </summary>
    /// <param name="device">Its player becomes <c>ctx.Sender</c>. If none, the server is the caller.</param>
    /// <param name="address">The device's address; empty if unknown.</param>
    /// <param name="call">The reducer and its arguments.</param>
    /// <param name="done">Called once, when the call is refused or durable.</param>
    public void CallAs(PeerId device, string address, ReducerCall call, Action<CallOutcome> done)
    {
        if (accounts is null || device.IsNone)
            world.Requests.Run(nowMs => RunAs(device, nowMs), done);
        else
            accounts.Find(device, login => world.Requests.Run(nowMs => Run(login, nowMs), done));

        CallOutcome Run(Login? login, long nowMs)
        {
            if (login is null)
                return new CallOutcome(RefusalCode.StorageUnavailable, Texts.NoAccounts, 0);
            if (RefusalOf(login, login.Player, nowMs) is var (code, text))
                return new CallOutcome(code, text, 0);
            Store(login, nowMs);
            return RunAs(login.Player, nowMs);
        }

        CallOutcome RunAs(PeerId player, long nowMs)
        {
            if (world.Admission.FindFaultRefusal(player, address, nowMs) is { } keptOut)
                return new CallOutcome(RefusalCode.Removed, keptOut, 0);
            try
            {
                return world.Transactor.Run(call, player, nowMs);
            }
            catch (Exception e) when (!player.IsNone && MessageFaultException.ShouldWrap(e))
            {
                throw new MessageFaultException(new(player, address, Kind.Call) { Reducer = call.Reducer }, e);
            }
        }
    }

    /// <summary>Looks up the logins that are out of date.</summary>
    public void Refresh(long nowMs)
    {
        if (accounts is null)
            return;
        foreach (var session in world.Sessions.All)
        {
            if (session.Login is not { } login || session.IsReloadingLogin)
                continue;
            Restore(session, nowMs);
            if (!accounts.IsCurrent(login))
                ReloadLogin(session, login);
        }
    }

    private void ReloadLogin(Session session, Login old)
    {
        session.IsReloadingLogin = true;
        accounts!.Find(old.Device, login =>
            world.Requests.Post(() => Apply(login), _ => session.IsReloadingLogin = false)
        );

        void Apply(Login? login)
        {
            session.IsReloadingLogin = false;
            // While the store does not answer, the player keeps playing, and the next sweep retries.
            if (login is null || !session.IsOpen || !ReferenceEquals(session.Login, old))
                return;
            if (RefusalOf(login, session.Peer, world.NowMs) is not var (code, text))
            {
                session.Login = login;
                Restore(session, world.NowMs);
            }
            else if (code == RefusalCode.Removed)
            {
                world.Departures.Kick(session.Peer, text, world.NowMs);
            }
            else
            {
                world.Departures.End(session, code, text, CloseStatus.Policy, world.NowMs);
            }
        }
    }
}
