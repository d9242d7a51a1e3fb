using System.Runtime.InteropServices;

namespace Egregore.World;

/// <summary>Runs a <see cref="BotRule"/> outside of any transaction, so that it can only read.</summary>
internal sealed class BotInputs(Simulation simulation, BotRule rule)
{
    private readonly ReducerContext _context = new(simulation.Db) { IsPure = true, BotCalls = new() };
    private readonly StepThrottle _throttle = new();

    /// <summary>Called with an exception of the game's method. Clients leave the report to the server.</summary>
    public Action<Exception>? Failed { get; set; }

    private BotCalls Calls => _context.BotCalls!;

    /// <summary>Chooses the inputs, and then runs the bots' calls.</summary>
    public void Play(ITransactionRunner host)
    {
        ChooseAll();
        foreach (var (seat, call) in Calls.Accepted)
        {
            // An earlier call may have removed the bot.
            if (simulation.Avatars.Get(seat) is { IsPresent: true, RunsBot: true })
                host.RunBotCall(call, seat);
        }

        Calls.Clear();
        foreach (var avatar in CollectionsMarshal.AsSpan(simulation.Avatars.All))
        {
            // A call has added this bot.
            if (avatar is { RunsBot: true, BotInput: null })
                simulation.Release(avatar.State, InputOf(avatar));
        }
    }

    /// <summary>Chooses the inputs before any seat moves, so that no bot sees a rival's input of this tick.</summary>
    private void ChooseAll()
    {
        foreach (var avatar in CollectionsMarshal.AsSpan(simulation.Avatars.All))
        {
            if (avatar is not { IsPresent: true, RunsBot: true })
                continue;
            var input = InputOf(avatar);
            if (!TryChoose(avatar))
                simulation.Release(avatar.State, input);
            if (!simulation.IsReplica || simulation.Db.UsedSecret is null)
                Calls.Keep();
            if (simulation.Db.UsedSecret is not { } secret)
                continue;
            // The server sends the result of such a tick. Until then, a client repeats the last input.
            simulation.Recorder?.OnStepFailed();
            simulation.Recorder?.TickUsedSecret?.Invoke("The [Bot] method", secret);
            if (simulation.IsReplica)
                avatar.State.AsSpan(^input.Length).CopyTo(input);
        }
    }

    /// <summary>Sets <see cref="Avatar.BotInput"/>. Returns false if the game declines, or fails.</summary>
    public bool TryChoose(Avatar avatar) =>
        TryChoose(avatar.Id, simulation.Avatars, simulation.WorldTimeMs, InputOf(avatar));

    public bool TryChoose(PeerId seat, Avatars avatars, long timeMs, Span<byte> input)
    {
        Calls.Discard();
        _context.Begin(seat, timeMs, 0, 0, 0, avatars, prediction: true);
        _context.PredictableSalt = seat.High;
        simulation.Db.UsedSecret = null;
        var outer = ReducerContext.Enter(_context);
        try
        {
            using var scope = simulation.Db.Meter.Begin(_throttle);
            return rule.Think(_context, seat, input);
        }
        // One bot must not stop the world.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            Calls.Discard();
            simulation.Recorder?.OnStepFailed();
            Failed?.Invoke(e);
            return false;
        }
        finally
        {
            ReducerContext.Enter(outer);
        }
    }

    private byte[] InputOf(Avatar avatar) => avatar.BotInput ??= new byte[simulation.Avatars.Rules.InputSizeBytes];
}
