using System;
using System.Runtime.InteropServices.JavaScript;
using System.Threading;
using System.Threading.Tasks;
using UnityEngine;

/// <summary>
/// Runs a journey in the frames of a page. This runtime emulates a thread pool and timers, which Unity's does not, so
/// each frame checks that nothing waits for them.
/// </summary>
internal static partial class PagePlayer
{
    private static Task s_journey;

    private static bool NeedsMore => ThreadPool.PendingWorkItemCount > 0 || Timer.ActiveCount > 0;

    private static void Main()
    {
        using (new Timer(_ => { }, null, dueTime: 1_000, Timeout.Infinite))
            Require(NeedsMore, "a timer goes unnoticed");
        Require(!NeedsMore, "an ended timer counts");
        ThreadPool.QueueUserWorkItem(_ => { });
        Require(NeedsMore, "the thread pool goes unnoticed");
    }

    /// <summary>Returns whether the journey goes on.</summary>
    [JSExport]
    private static bool RunFrame(string[] args)
    {
        if (s_journey is null)
        {
            PlayerLoop.Start();
            s_journey = Journey.RunAsync(args);
        }

        PlayerLoop.RunFrame();
        Require(!NeedsMore, "the client waits for a thread or a timer");
        if (s_journey.IsCompleted)
            s_journey.GetAwaiter().GetResult();
        return !s_journey.IsCompleted;
    }

    private static void Require(bool condition, string problem)
    {
        if (!condition)
            throw new InvalidOperationException(problem);
    }
}
