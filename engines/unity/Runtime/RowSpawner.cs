using System.Collections.Generic;
using Egregore.Client;
using Egregore.Protocol;

namespace Egregore.Unity
{
    /// <summary>Keeps an instance of a prefab for each row of a table. <c>Place</c> gets the smoothed row.</summary>
    /// <example><code>
    /// public sealed class Coins : RowSpawner&lt;MyGame.Coin, int&gt;
    /// {
    ///     protected override void Place(Transform instance, MyGame.Coin coin) =&gt;
    ///         instance.localPosition = Position.At(coin.X, coin.Y).ToUnity2D();
    /// }
    /// </code></example>
    public abstract class RowSpawner<TRow, TKey> : Spawner<TRow, TKey>
        where TRow : class, IFlatTable<TRow>
    {
        protected override IReadOnlyList<TRow> ItemsOf(GameClient client) => client.Smoothed<TRow, TKey>();

        protected override TKey KeyOf(GameClient client, TRow row) => client.Timeline.Table<TRow, TKey>().KeyOf(row);
    }
}
