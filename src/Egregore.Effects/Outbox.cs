using System.Globalization;
using Egregore.Protocol;
using Egregore.World;

namespace Egregore.Effects;

/// <summary>
/// An effect's state, which determines what its scheduled call does when it is due. Stored in journals.
/// </summary>
internal enum EffectState : byte
{
    /// <summary>The host should run an attempt. The call renews itself, which wakes a world that has stopped.</summary>
    Running = 0,

    /// <summary>An attempt has failed. The call begins the next one.</summary>
    Waiting = 1,

    /// <summary>The last attempt has failed, and the game has not handled that. The call is held for good.</summary>
    Failed = 2,
}

/// <summary>What <see cref="EffectUpdate"/> does to an effect. Stored in journals.</summary>
internal enum EffectStep : byte
{
    /// <summary>Ends the effect and runs its <c>OnSuccess</c>.</summary>
    Succeed = 0,

    /// <summary>Schedules the effect's next attempt.</summary>
    Retry = 1,

    /// <summary>Ends the effect and runs its <c>OnFailure</c>.</summary>
    Fail = 2,

    /// <summary>Stores the effect as failed.</summary>
    Keep = 3,

    /// <summary>Ends the effect without a callback.</summary>
    Drop = 4,
}

/// <summary>
/// The deterministic half of effects: a transactional outbox in the table of scheduled calls. The world's host runs the
/// attempts, and reports each outcome through <see cref="EndReducer"/>.
/// </summary>
internal static class Outbox
{
    public const string EndReducer = "$effect_end";

    /// <summary>Leaves room in a row for the error.</summary>
    public const int BytesMax = 12 * 1024;

    private const int RenewMs = 60_000;

    public static void Register(WorldBuilder world)
    {
        if (world.HasReducer(EffectCalls.Reducer))
            return;
        world.SystemReducer<PendingEffect>(EffectCalls.Reducer, OnDue);
        world.SystemReducer<EffectUpdate>(EndReducer, OnEnd);
        var owner = world.Owner;
        new FailedEffects().Declare(world);
        world.Owner = owner;
    }

    public static void Add(ReducerContext ctx, string name, byte[] arguments, ReadOnlyMemory<byte> data = default)
    {
        if (arguments.Length > BytesMax)
        {
            throw ctx.Reject(
                $"the arguments of the effect {name} take {arguments.Length} bytes; the limit is {BytesMax}"
            );
        }
        var (high, low) = (ctx.Random.NextUInt64(), ctx.Random.NextUInt64());
        var effect = new PendingEffect
        {
            Effect = name,
            Arguments = arguments,
            Key = string.Create(CultureInfo.InvariantCulture, $"{high:x16}{low:x16}"),
            SenderHigh = ctx.Sender.High,
            SenderLow = ctx.Sender.Low,
        };
        Put(ctx, effect, EffectState.Running);
        EffectData.Put(ctx.Db, effect.Key, data);
    }

    public static void Put(ReducerContext ctx, PendingEffect effect, EffectState state, long delayMs = RenewMs) =>
        ctx.Schedule(
            new ReducerCall(EffectCalls.Reducer, (effect with { State = (byte)state }).ToArray()),
            ctx.WorldTimeMs + delayMs
        );

    public static Table<ScheduledCall, ScheduledId> Calls(Database db) => db.Table(db.Definition.Scheduled);

    private static byte[]? OnDue(ReducerContext ctx, PendingEffect effect)
    {
        // A journal may hold a failed effect under a time that comes.
        if ((EffectState)effect.State == EffectState.Failed)
            Put(ctx, effect, EffectState.Failed, ScheduledCalls.HeldMs);
        else
            Put(ctx, effect, EffectState.Running);
        return null;
    }

    private static byte[]? OnEnd(ReducerContext ctx, EffectUpdate update)
    {
        var id = new ScheduledId(update.At, update.Id);
        var call = Calls(ctx.Db).Find(id)!;
        var effect = EffectCalls.Read(call)!;
        ctx.Continue(call);
        ctx.Cancel(id);
        // Log lines of the game's methods name the effect.
        ctx.Running = ctx.Db.Definition.FindReducer(effect.Effect);
        var definition = ctx.Running?.Effect as EffectDefinition;
        var step = (EffectStep)update.Step;
        if (definition?.OnTask is { } onTask && step is EffectStep.Succeed or EffectStep.Fail)
        {
            onTask(ctx, effect.Arguments, EffectData.Read(ctx.Db, effect.Key), update.Result, update.Error);
        }
        else if (step == EffectStep.Succeed)
        {
            definition?.OnSuccess?.Invoke(ctx, effect.Arguments, update.Result);
        }
        else if (step == EffectStep.Fail)
        {
            definition?.OnFailure?.Invoke(ctx, effect.Arguments, update.Error);
        }
        else if (step != EffectStep.Drop)
        {
            var state = step == EffectStep.Retry ? EffectState.Waiting : EffectState.Failed;
            Put(ctx, effect with { Attempts = effect.Attempts + 1, Error = update.Error }, state, update.Delay);
            return null;
        }

        EffectData.Delete(ctx.Db, effect.Key);
        return null;
    }
}
