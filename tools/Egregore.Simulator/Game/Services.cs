using System.Text;
using Egregore.Modules;

namespace Egregore.Simulator;

/// <summary>Effects, which call the <see cref="Courier"/>. Each counts the runs of its outcome.</summary>
internal sealed partial class Post : GameSystem
{
    [Table]
    public partial record Shipment([Key] long Token, int Runs);

    /// <summary>A save has no pending effects.</summary>
    protected override void OnLoad(ReducerContext ctx, SavedRoom save) => Shipments.Clear();

    [Reducer]
    private static void Ship(ReducerContext ctx, long token, bool mayFail)
    {
        Economy.Record(ctx, token);
        Shipments.Insert(new Shipment(token, Runs: 0));
        ctx.Start(mayFail ? Calls.Offer(token) : Calls.Deliver(token));
        ctx.Log.Info("A shipment is on its way.");
    }

    [Effect(OnSuccess = nameof(OnArrived), OnFailure = nameof(OnLost), Attempts = 2)]
    private static Task<long> Offer(EffectContext ctx, long token) => Courier.Of(ctx).Carry(ctx, token);

    /// <summary>If it fails, it is kept until the operator retries it.</summary>
    [Effect(OnSuccess = nameof(OnArrived), Attempts = 2)]
    private static Task<long> Deliver(EffectContext ctx, long token) => Courier.Of(ctx).Carry(ctx, token);

    private static void OnArrived(ReducerContext ctx, long token, long carried) => Count(carried);

    private static void OnLost(ReducerContext ctx, long token, string error) => Count(token);

    private static void Count(long token) => Shipments.Put(new Shipment(token, Shipments.Find(token)!.Runs + 1));
}

/// <summary>Accounts, and a reducer that needs a role.</summary>
internal sealed partial class Passports : Module, IAccountRules
{
    public const string Role = "mayor";

    [Table]
    public partial record Decree([Key] long Token, [Index] PeerId Player);

    public string? Refusal(PlayerAccount account, long nowMs) => null;

    [Reducer(Role = Role)]
    private static void Proclaim(ReducerContext ctx, long token)
    {
        Economy.Record(ctx, token);
        Decrees.Insert(new Decree(token, ctx.Sender));
    }
}

/// <summary>A module with a part on the server, which tells the players who see a sender of its message.</summary>
internal sealed partial class Radio : Module
{
    public const string ModuleName = "radio";

    /// <summary>The message that makes a world fault. Only attackers send it.</summary>
    public static readonly byte[] Jam = [.. "jam"u8];

    /// <summary>The runs of <c>OnCreate</c>.</summary>
    [Table]
    public partial record Founding([Key] int Id, int Runs);

    public override string Name => ModuleName;

    public bool HasFog { get; init; }

    public override WorldModule CreateWorld(IWorldModuleContext world) => new Tower(world, HasFog);

    protected override void OnCreate(ReducerContext ctx) =>
        Foundings.Put(new Founding(0, (Foundings.Find(0)?.Runs ?? 0) + 1));

    protected override string? OnChat(ReducerContext ctx, string text)
    {
        ctx.Log.Info(text);
        return Economy.Purses.Find(ctx.Sender)?.Coins < 0 ? throw ctx.Reject("Pay your debts first.") : text;
    }

    private sealed class Tower(IWorldModuleContext world, bool hasFog) : WorldModule
    {
        private const int BytesQueuedMax = 4_096;

        public override void Receive(PeerId player, ReadOnlySpan<byte> message, long nowMs)
        {
            if (message.SequenceEqual(Jam))
                throw new PlantedFault();
            if (world.FindMute(player) is not null)
                return;
            Broadcast(player);
            world.SendToZones(player, MatrixGame.Sight, Encoding.ASCII.GetBytes(player.ToString()));
        }

        public override void ReceiveFromZone(ReadOnlySpan<byte> message, long nowMs)
        {
            if (PeerId.TryParse(Encoding.ASCII.GetString(message), out var speaker))
                Broadcast(speaker);
        }

        public override object Report(long nowMs) => world.Players.Count();

        private void Broadcast(PeerId speaker)
        {
            var isSecret = hasFog && MatrixGame.IsCloaked(speaker);
            var text = Encoding.ASCII.GetBytes(isSecret ? Secret.For(speaker, token: 0) : "static");
            foreach (var listener in world.Players.ToArray())
            {
                if (!world.IsHidden(listener, speaker) && world.BytesQueued(listener) < BytesQueuedMax)
                    world.Send(listener, text);
            }
        }
    }
}

/// <summary>Stands for a bug in the engine: no handler of a game's exceptions takes it, so its world faults.</summary>
internal sealed class PlantedFault() : OutOfMemoryException("The engine has a bug.");
