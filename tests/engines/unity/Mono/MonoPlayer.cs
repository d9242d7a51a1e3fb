// Runs a journey under Mono: PROGRAM DATA-FOLDER ARGUMENT..., or checks a recorded match: PROGRAM FILE
using System;
using System.IO;
using System.Threading;
using Egregore.Client.Core;
using Egregore.Internal;
using Egregore.Unity;
using Egregore.World.Rollback;
using UnityEngine;

internal static class MonoPlayer
{
    private const int FrameMs = 15;
    private const string Kept = "kept";
    private const string Reloads = "reloads";

    /// <summary>What the previous domain has passed to <see cref="Reload"/>; null in the first.</summary>
    public static object Stored => AppDomain.CurrentDomain.GetData(Kept);

    /// <summary>Once the journey has ended, unloads this domain, and runs it again in a new one.</summary>
    public static void Reload(object stored) => AppDomain.CurrentDomain.SetData(Reloads, stored);

    private static void Main(string[] args)
    {
        if (args.Length == 1)
            CheckReplay(new ReplayFile(File.ReadAllBytes(args[0])));
        else if (AppDomain.CurrentDomain.IsDefaultAppDomain() && Array.IndexOf(args, "--editor") >= 0)
            RunDomains(args);
        else
            RunJourney(args);
    }

    private static void RunDomains(string[] args)
    {
        object stored = null;
        do
        {
            var domain = AppDomain.CreateDomain("Scripts");
            domain.SetData(Kept, stored);
            domain.ExecuteAssembly(typeof(MonoPlayer).Assembly.Location, args);
            stored = domain.GetData(Reloads);
            AppDomain.Unload(domain);
        } while (stored != null);
    }

    private static void RunJourney(string[] args)
    {
        Application.persistentDataPath = Directory.CreateDirectory(args[0]).FullName;
        PlayerLoop.Start();
        var journey = Journey.RunAsync(args[1..]);
        for (; !journey.IsCompleted; Thread.Sleep(FrameMs))
            PlayerLoop.RunFrame();
        journey.GetAwaiter().GetResult();
        if (AppDomain.CurrentDomain.GetData(Reloads) == null)
            PlayerLoop.Quit();
        SynchronizationContext.SetSynchronizationContext(null);
    }

    /// <summary>The viewer throws if a second's checksum differs from the recorded one.</summary>
    private static void CheckReplay(ReplayFile file)
    {
        var viewer = new ReplayViewer(GameDefinition.Of(ExportedGame.Create(), file.Options), file, default);
        viewer.Cache.PredictionFailed = (rule, e) => throw new InvalidOperationException(rule, e);
        viewer.MoveTo(viewer.StartMs, isSeek: true);
        while (viewer.TimeMs < viewer.EndMs)
            viewer.MoveTo(viewer.TimeMs + 1_000, isSeek: false);
        Console.WriteLine($"Checked {(viewer.EndMs - viewer.StartMs) / 1_000} seconds: equal");
    }
}
