using Egregore;
using Egregore.Unity;
using UnityEngine;

/// <summary>Shows each coin.</summary>
public sealed class CoinSpawner : RowSpawner<MyGame.Coin, int>
{
    protected override void Place(Transform instance, MyGame.Coin coin) =>
        instance.localPosition = Position.At(coin.X, coin.Y).ToUnity2D();
}
