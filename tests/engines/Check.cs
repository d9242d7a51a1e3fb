using System;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Threading;

/// <summary>Assertions for test programs that cannot use xunit.</summary>
internal static class Check
{
    public static void That(bool condition, [CallerLineNumber] int line = 0)
    {
        if (!condition)
            throw new InvalidOperationException($"The check in line {line} has failed.");
    }

    public static T Throws<T>(Action action, [CallerLineNumber] int line = 0)
        where T : Exception
    {
        try
        {
            action();
        }
        catch (T e)
        {
            return e;
        }

        throw new InvalidOperationException($"Line {line} has not thrown.");
    }

    public static void Until(Action update, Func<bool> condition, [CallerLineNumber] int line = 0)
    {
        for (var clock = Stopwatch.StartNew(); !condition(); Thread.Sleep(5))
        {
            That(clock.Elapsed.TotalSeconds < 60, line);
            update();
        }
    }
}
