// Joins a room of any game, and plays for some seconds: SERVER
using System;
using System.Threading.Tasks;
using Egregore;
using UnityEngine;

internal static partial class Journey
{
    public static async Task RunAsync(string[] args)
    {
        await JoinAsync(args[0], room: "blue");
        var self = World.Self;
#if Doodle
        var rejected = World.CallAsync(Doodle.Calls.Start());
        await UntilAsync(() => rejected.IsCompleted);
        That(rejected.Exception.InnerException is ReducerRejectedException { Message: "Wait for another player." });
#elif Eights
        await World.CallAsync(Eights.Calls.SetBot(1, true));
        await World.CallAsync(Eights.Calls.Deal());
        That(World.Table<Eights.Hand, int>().Find(0).Cards.Length > 0);
#else
        await WalkAsync();
#endif
        Debug.Log($"Predicts: {World.Prediction.Limit}");

        Egregore.Unity.EgregoreConnection.Current.Room = "red";
        Egregore.Unity.EgregoreConnection.Current.Join();
        await UntilAsync(() => World != null);
        That(World.Self == self);
    }

    /// <summary>Each of these games' inputs begins with a stick. It turns until the player has got somewhere.</summary>
    private static async Task WalkAsync()
    {
        var input = new byte[World.ClientCore.World.Motion.InputSizeBytes];
        var (start, startMs) = (Position.At(World.Me.X, World.Me.Y, World.Me.Z), World.TimeMs);
        var hasMoved = false;
        await UntilAsync(() =>
        {
            var stick = Stick.Of(Math.Cos(World.TimeMs / 1_000), Math.Sin(World.TimeMs / 1_000));
            (input[0], input[1]) = ((byte)stick.X, (byte)stick.Y);
            World.Move(new ReadOnlySpan<byte>(input));
            hasMoved |= start.DistanceTo(World.Me.X, World.Me.Y, World.Me.Z) > 1;
            return hasMoved && World.TimeMs > startMs + 5_000;
        });
    }
}
