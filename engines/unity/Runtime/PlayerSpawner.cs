#nullable enable

using System.Collections.Generic;
using Egregore.Client;
using UnityEngine;

namespace Egregore.Unity
{
    /// <summary>Keeps an instance of a prefab at each visible player, in a game whose players have a motion.</summary>
    public class PlayerSpawner : Spawner<GamePlayer, PeerId>
    {
        [Tooltip("What stands for the local player. Empty: the same as for the others.")]
        public GameObject? OwnPrefab;

        [Tooltip("Whether the game has three dimensions, with y up. Otherwise it has two, with y down.")]
        public bool Is3D;

        protected override IReadOnlyList<GamePlayer> ItemsOf(GameClient client) => client.Players;

        protected override PeerId KeyOf(GameClient client, GamePlayer player) => player.Id;

        protected override GameObject? PrefabOf(GamePlayer player) =>
            OwnPrefab != null && player.Id == EgregoreConnection.Current!.Client!.Self ? OwnPrefab : Prefab;

        protected override void Place(Transform instance, GamePlayer player) =>
            instance.localPosition = Is3D ? player.ToUnity3D() : player.ToUnity2D();
    }
}
