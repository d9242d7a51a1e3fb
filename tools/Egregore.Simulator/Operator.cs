using Egregore.Protocol;
using Egregore.Server.Core;
using Egregore.Server.Core.Identity;
using Egregore.Server.Core.Sessions;
using Egregore.Simulator.Checkers;
using Egregore.Simulator.Devices;
using Egregore.Testing;
using Egregore.World;

namespace Egregore.Simulator;

/// <summary>Runs the server: it calls reducers, sanctions players, manages accounts, and prepares deploys.</summary>
internal sealed class Operator(TestWorld world, Ledger ledger, RunLog log)
{
    public const string RetryName = "retry_effects";

    private const int IdempotencyKeysMax = 100;

    private readonly HashSet<PeerId> _signedIn = [];

    /// <summary>The players who have had the role, and whether they still have it.</summary>
    public Dictionary<PeerId, bool> Mayors { get; } = [];

    /// <summary>The devices that it has revoked.</summary>
    public HashSet<PeerId> SignedOut { get; } = [];

    /// <summary>The verified room of a platform's instance.</summary>
    public static string PartyRoom { get; } = InstanceRooms.VerifiedNameOf("platform", "party");

    /// <summary>The players whom the platform lists in that instance.</summary>
    public HashSet<PeerId> Party { get; } = [];

    private AuthorityServices Services => world.Server!.Services;

    /// <summary>Makes a call with an idempotency key, and repeats it later, as if its answer had been lost.</summary>
    public void Call(string room, int repeatMs)
    {
        var token = ledger.NewToken();
        var entry = ledger.Add(token, reducer: "", room, $"the operator's call #{token}");
        var call = KeyedCalls.Wrap(Economy.Calls.Sign(token), $"{token}", IdempotencyKeysMax);
        Send();
        world.Clock.After(repeatMs, Send);

        void Send()
        {
            if (world.Server?.TryOpen(room) is not { } running)
                return;
            if (world.EndedCalls.RecallAsync(room, call).GetAwaiter().GetResult() is { } first)
                OnAnswer(first);
            else
                running.Requests.Call(call, OnAnswer);
        }

        // After any other answer, the call may have run.
        void OnAnswer(CallOutcome outcome)
        {
            if (outcome.Code == RefusalCode.None)
                ledger.Settle(entry, outcome.Code, outcome.Text);
        }
    }

    public void EndRoom(string room)
    {
        if (room.Length > 0 && world.HasRoom(room))
            world.Server!.TryOpen(room)?.Requests.Call(RoomEnds.ByOperator(Mischief.Reason), _ => { });
    }

    public void RetryEffects()
    {
        var call = new ReducerCall(RetryName, ReducerDefinition.NoArguments.ToArray());
        foreach (var running in world.Server!.Running.Where(one => one.Parts.Effects?.FailedCount > 0).ToArray())
            running.Requests.Call(call, _ => log.Count("retries of failed effects"));
    }

    public void Sanction(PeerId player, bool isBan, int seconds)
    {
        var kind = isBan ? SanctionKind.Ban : SanctionKind.Mute;
        Services.Sanctions.RemoveEnded(world.NowMs);
        Services.Sanctions.Set(player, kind, world.NowMs + (seconds * 1_000), Mischief.Reason, world.NowMs);
    }

    /// <summary>A player appeals against its penalty, if it has one, and the oldest open appeal is decided.</summary>
    public void HearAppeal(PeerId player, bool isGranted)
    {
        var reputation = Services.Reputation;
        if (reputation.OpenAppeals(world.NowMs) is [var oldest, ..] && PeerId.TryParse(oldest.Peer, out var appellant))
            reputation.TryDecide(appellant, isGranted, world.NowMs);
        if (reputation.TryAppeal(player, "It was my cat.", world.NowMs))
            log.Count("appeals");
    }

    public void SetRole(Device device, bool isGranted)
    {
        SignIn(device);
        world.Accounts!.SetRole(device.Id, Passports.Role, isGranted);
        if (isGranted || Mayors.ContainsKey(device.Id))
            Mayors[device.Id] = isGranted;
    }

    public void SetInParty(Device device, bool isMember)
    {
        SignIn(device);
        world.Accounts!.SetRole(device.Id, InstanceRooms.RoleOf(PartyRoom), isMember);
        if (isMember)
            Party.Add(device.Id);
        else
            Party.Remove(device.Id);
    }

    public void SignOut(Device device)
    {
        SignIn(device);
        world.Accounts!.RevokeDevice(device.Id, device.Id);
        SignedOut.Add(device.Id);
    }

    /// <summary>A dry run must accept the second release, and refuse a return to the first.</summary>
    public void PreviewOtherRelease()
    {
        var running = (MatrixGame)world.NewGame();
        var other = new MatrixGame { Features = running.Features, Release = running.Release == 1 ? 2 : 1 };
        var plan = WorldRecovery.Preview(
            GameBounds.Define(other, world.Options.Server),
            world.Journal(""),
            isInUse: true
        );
        if (plan.IsRefused != other.Release < running.Release)
            log.Fail(new(Property.Replay, "a dry run has the wrong verdict", string.Join('\n', plan.Preview())));
    }

    private void SignIn(Device device)
    {
        if (_signedIn.Add(device.Id))
            world.Accounts!.AddProvider(device.Id, "passkey", world.NowMs);
    }
}
