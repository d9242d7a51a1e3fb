using System.Threading.Tasks;
using Egregore;
using Egregore.Client;
using Egregore.Unity;
using UnityEngine;

/// <summary>Plays a game from the default template with the arrow keys. Add it to an empty object.</summary>
[RequireComponent(typeof(EgregoreConnection))]
public sealed class CoinsSample : MonoBehaviour
{
    private const double Reach = 1;

    private Task _taking = Task.CompletedTask;

    private EgregoreConnection Connection => GetComponent<EgregoreConnection>();

    // In a real project, you add the spawners and choose their prefabs in the editor.
    private void Start()
    {
        gameObject.AddComponent<PlayerSpawner>().Prefab = Template(PrimitiveType.Cube);
        gameObject.AddComponent<CoinSpawner>().Prefab = Template(PrimitiveType.Sphere);
        Camera.main.transform.position = new Vector3(20, -20, -40);
    }

    // Unlike Start, this runs again after the editor has reloaded the scripts.
    private void OnEnable() => Connection.Joined.AddListener(OnJoined);

    private void OnDisable() => Connection.Joined.RemoveListener(OnJoined);

    private void OnJoined(GameClient world) =>
        world.On<MyGame.Win>(win => Debug.Log($"{world.NameOf(win.Player)} has won the round."));

    private void Update()
    {
        if (Connection.Client is not { } world)
            return;
        var stick = Stick.Of(new Vector2(Input.GetAxisRaw("Horizontal"), Input.GetAxisRaw("Vertical")).ToGame());
        world.Move(new TopDownInput(stick.X, stick.Y));
        var here = Position.At(world.Me.X, world.Me.Y);
        foreach (var coin in world.Table<MyGame.Coin, int>().Rows)
        {
            if (_taking.IsCompleted && here.DistanceTo(coin.X, coin.Y) < Reach)
                _taking = TakeAsync(world, coin);
        }
    }

    private static async Task TakeAsync(GameClient world, MyGame.Coin coin)
    {
        try
        {
            await world.CallAsync(MyGame.Calls.Take(coin.Id));
        }
        catch (ReducerRejectedException e)
        {
            Debug.Log(e.Message);
        }
    }

    private GameObject Template(PrimitiveType shape)
    {
        var template = GameObject.CreatePrimitive(shape);
        template.transform.SetParent(transform);
        template.SetActive(false);
        return template;
    }
}
