// Runs the Unity package's component and sample under Mono, and steers by their scene: MonoPlayer SERVER NAME ROOM
using System;
using System.Linq;
using System.Reflection;
using System.Threading;
using Egregore;
using UnityEngine;

var connection = new EgregoreConnection
{
    Options =
    {
        Server = args[0],
        Name = args[1],
        Room = args[2],
    },
};
var sample = new CoinsSample();
Send(sample, "Awake");
Send(connection, "Start");
connection.Joined.AddListener(world =>
    world.Tables.Scores.Inserted += score => Console.WriteLine($"{world.NameOf(score.Player)} has scored.")
);
for (var last = ""; ; Thread.Sleep(16))
{
    Send(connection, "Update");
    Send(sample, "Update");
    if (connection.Client is not { } world)
        continue;
    var players = Drawn(PrimitiveType.Cube);
    var me = players[0];
    var coin = Drawn(PrimitiveType.Sphere).OrderBy(at => Math.Abs(at.x - me.x) + Math.Abs(at.y - me.y)).First();
    // Without the server, nobody takes coins, so the player walks back and forth.
    Input.Stick = world.IsLive
        ? new Vector3(Math.Clamp(coin.x - me.x, -1, 1), Math.Clamp(coin.y - me.y, -1, 1), 0)
        : new Vector3(DateTime.UtcNow.Second % 2 == 0 ? 1 : -1, 0, 0);
    var report = $"{players.Length} players, {world.DirectLinkCount} direct links";
    if (report != last)
        Console.WriteLine(last = report);
}

static Vector3[] Drawn(PrimitiveType shape) =>
    UnityEngine
        .Object.Scene.OfType<GameObject>()
        .Where(one => one.Shape == shape)
        .Select(one => one.transform.position)
        .ToArray();

static void Send(MonoBehaviour script, string message) =>
    script.GetType().GetMethod(message, BindingFlags.Instance | BindingFlags.NonPublic).Invoke(script, null);
