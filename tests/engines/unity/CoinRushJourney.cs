// Plays the package's sample through a change of scene, a pause and a reload of scripts: SERVER --editor
using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Egregore;
using Egregore.Client;
using Egregore.Unity;
using UnityEngine;

internal static partial class Journey
{
    public static Task RunAsync(string[] args) =>
        MonoPlayer.Stored is Dictionary<string, object> stored ? ResumeAsync(stored) : BeginAsync(args[0]);

    private static async Task BeginAsync(string server)
    {
        var connection = LoadScene(server);
        await UntilAsync(() => World != null);
        connection.Join(connection.Options with { Room = RoomChoice.NewPrivate });
        await TakeCoinAsync();

        var client = World;
        PlayerLoop.UnloadScene();
        var second = LoadScene(server);
        await TakeCoinAsync();
        That(second == null && World == client && Drawn("Cube").Length == 1 && Drawn("Sphere").Length == 20);

        // The test stops this process for longer than the server waits.
        Debug.Log("Ready for a pause");
        var hasReconnected = false;
        await UntilAsync(() => (hasReconnected |= !World.IsLive) && World.IsLive);
        await TakeCoinAsync();

        var state = $"{World.Self} {World.Room} {Coins}";
        var stored = PlayerLoop.Store(connection);
        stored.Add("", state);
        MonoPlayer.Reload(stored);
    }

    private static async Task ResumeAsync(Dictionary<string, object> stored)
    {
        stored.Remove("", out var state);
        var owner = new GameObject("Connection");
        PlayerLoop.Restore(owner, new EgregoreConnection(), stored);
        owner.AddComponent<CoinsSample>();
        await UntilAsync(() => World != null);
        That($"{World.Self} {World.Room} {Coins}" == (string)state);
        await TakeCoinAsync();
        Debug.Log("The same player plays on after a reload");

        var (connection, failure) = (EgregoreConnection.Current, "");
        connection.Failed.AddListener(reason => failure = reason);
        connection.Server = "http://127.0.0.1:1";
        connection.Join();
        await UntilAsync(() => failure.StartsWith("Cannot reach the server"));
        That(World == null && Drawn("Sphere").Length == 0);
    }

    private static int Coins => World.Table<CoinRush.Score, PeerId>().Find(World.Self)?.Coins ?? 0;

    private static EgregoreConnection LoadScene(string server)
    {
        var connection = Connect(server, room: "");
        connection.gameObject.AddComponent<CoinsSample>();
        return connection;
    }

    /// <summary>Steers by the scene's objects, and stops when the sample has taken a coin.</summary>
    private static async Task TakeCoinAsync()
    {
        await UntilAsync(() => World != null && Drawn("Cube").Length > 0 && Drawn("Sphere").Length > 0);
        var before = Coins;
        await UntilAsync(() =>
        {
            var me = Drawn("Cube")[0];
            var coin = Drawn("Sphere").OrderBy(at => Math.Abs(at.x - me.x) + Math.Abs(at.y - me.y)).First();
            Input.Stick = new Vector2(Math.Clamp(coin.x - me.x, -1, 1), Math.Clamp(coin.y - me.y, -1, 1));
            return Coins != before;
        });
        Input.Stick = default;
        var stoppedMs = World.TimeMs;
        await UntilAsync(() => World.TimeMs > stoppedMs + 1_000);
    }
}
