using System;
using System.Collections.Generic;
using System.Threading.Tasks;
using Egregore;
using UnityEngine;

/// <summary>Plays a game from the default template with the arrow keys. Add it to an empty object.</summary>
[RequireComponent(typeof(EgregoreConnection))]
public sealed class CoinsSample : MonoBehaviour
{
    private readonly Dictionary<GamePlayer, GameObject> _players = new Dictionary<GamePlayer, GameObject>();
    private readonly Dictionary<int, GameObject> _coins = new Dictionary<int, GameObject>();
    private EgregoreConnection _connection;
    private Task _taking = Task.CompletedTask;

    private void Awake()
    {
        _connection = GetComponent<EgregoreConnection>();
        _connection.Joined.AddListener(OnJoined);
        _connection.Ended.AddListener(Debug.LogError);
        Camera.main.transform.position = new Vector3(20, -20, -40);
    }

    private void OnJoined(GameClient world)
    {
        world.PlayerAppeared += player => _players[player] = GameObject.CreatePrimitive(PrimitiveType.Cube);
        world.PlayerDisappeared += player => Remove(_players, player);
        world.Tables.Coins.Inserted += coin => _coins[coin.Id] = GameObject.CreatePrimitive(PrimitiveType.Sphere);
        world.Tables.Coins.Deleted += coin => Remove(_coins, coin.Id);
        world.Events.Win += win => Debug.Log($"{world.NameOf(win.Player)} has won the round.");
    }

    private void Update()
    {
        if (_connection.Client is not { Me: { Position: var me } } world)
            return;
        var (right, up) = (Input.GetAxisRaw("Horizontal"), Input.GetAxisRaw("Vertical"));
        world.Move(new MotionInput((sbyte)(127 * right), (sbyte)(-127 * up)));
        foreach (var (player, cube) in _players)
            cube.transform.position = ToScene(player.Position.X, player.Position.Y);
        foreach (var coin in world.Tables.Coins.Rows)
        {
            _coins[coin.Id].transform.position = ToScene(coin.X, coin.Y);
            // A rejection only means that another player was faster.
            if (_taking.IsCompleted && Math.Abs(coin.X - me.X) < 1 && Math.Abs(coin.Y - me.Y) < 1)
                _taking = world.Calls.Take(coin.Id);
        }
    }

    /// <summary>The game's y points down.</summary>
    private static Vector3 ToScene(double x, double y) => new Vector3((float)x, (float)-y, 0);

    private static void Remove<TKey>(Dictionary<TKey, GameObject> objects, TKey key)
    {
        if (objects.Remove(key, out var removed))
            Destroy(removed);
    }
}
