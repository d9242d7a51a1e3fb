using System;
using System.Diagnostics;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading.Tasks;
using Egregore.Client;
using Egregore.Unity;
using UnityEngine;

/// <summary>What a test plays in the stand-in's frames. Each game's file adds <c>RunAsync</c>.</summary>
internal static partial class Journey
{
    private const int PatienceSeconds = 120;

    private static GameClient World => EgregoreConnection.Current.Client;

    private static void That(bool condition, [CallerLineNumber] int line = 0)
    {
        if (!condition)
            throw new InvalidOperationException($"The check in line {line} has failed.");
    }

    private static async Task UntilAsync(Func<bool> condition, [CallerLineNumber] int line = 0)
    {
        for (var clock = Stopwatch.StartNew(); !condition(); await Task.Yield())
            That(clock.Elapsed.TotalSeconds < PatienceSeconds, line);
    }

    /// <summary>Adds a connection to the scene, as the editor would: its fields are set before Awake.</summary>
    private static EgregoreConnection Connect(string server, string room)
    {
        var connection = new EgregoreConnection
        {
            Server = server,
            PlayerName = "Uma",
            Room = room,
        };
        connection.Failed.AddListener(reason => throw new InvalidOperationException(reason));
        PlayerLoop.Add(new GameObject("Connection"), connection);
        return connection;
    }

    private static async Task JoinAsync(string server, string room)
    {
        var connection = Connect(server, room);
        await UntilAsync(() => connection.Client != null);
    }

    /// <summary>The positions of a prefab's instances.</summary>
    private static Vector3[] Drawn(string prefab) =>
        PlayerLoop
            .Objects.Where(one => one.name == prefab && one.activeSelf)
            .Select(one => one.transform.localPosition)
            .ToArray();

    private static GameObject Prefab(string name)
    {
        var prefab = new GameObject(name);
        prefab.SetActive(false);
        return prefab;
    }
}
