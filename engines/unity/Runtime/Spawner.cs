#nullable enable

using System.Collections.Generic;
using Egregore.Client;
using UnityEngine;

namespace Egregore.Unity
{
    /// <summary>Keeps an instance of a prefab, as its child, for each item that the current connection draws.</summary>
    /// <remarks>It runs after the connection, and before other scripts.</remarks>
    [DefaultExecutionOrder(EgregoreConnection.ExecutionOrder + 1)]
    public abstract class Spawner<TItem, TKey> : MonoBehaviour
        where TKey : notnull
    {
        [Tooltip("What stands for each row or player.")]
        public GameObject? Prefab;

        private Dictionary<TKey, GameObject> _instances = new Dictionary<TKey, GameObject>();
        private Dictionary<TKey, GameObject> _previous = new Dictionary<TKey, GameObject>();

        /// <summary>The instance for a key; null if it has none.</summary>
        public GameObject? InstanceOf(TKey key) => _instances.TryGetValue(key, out var instance) ? instance : null;

        /// <summary>The items of this frame.</summary>
        protected abstract IReadOnlyList<TItem> ItemsOf(GameClient client);

        protected abstract TKey KeyOf(GameClient client, TItem item);

        /// <summary>Called in each frame, first in the one that has created the instance.</summary>
        protected abstract void Place(Transform instance, TItem item);

        /// <summary>The prefab for a new item. Default: <see cref="Prefab"/>.</summary>
        protected virtual GameObject? PrefabOf(TItem item) => Prefab;

        /// <summary>Called when an instance's item is gone. Default: destroys it at once.</summary>
        protected virtual void Despawn(GameObject instance) => Destroy(instance);

        protected virtual void Update()
        {
            (_instances, _previous) = (_previous, _instances);
            var connection = EgregoreConnection.Current;
            if (connection != null && connection.Client is { } client)
            {
                var items = ItemsOf(client);
                for (var i = 0; i < items.Count && enabled; i++)
                    Show(KeyOf(client, items[i]), items[i]);
            }

            DespawnAll(_previous);
        }

        protected virtual void OnDisable() => DespawnAll(_instances);

        private void Show(TKey key, TItem item)
        {
            if (!_previous.Remove(key, out var instance))
            {
                var prefab = PrefabOf(item);
                if (prefab == null)
                {
                    Debug.LogError($"Egregore: {GetType().Name} has stopped, because it has no prefab.", this);
                    enabled = false;
                    return;
                }

                instance = Instantiate(prefab, transform);
                instance.SetActive(true);
            }

            _instances[key] = instance;
            // A script may have destroyed it.
            if (instance != null)
                Place(instance.transform, item);
        }

        private void DespawnAll(Dictionary<TKey, GameObject> instances)
        {
            foreach (var instance in instances.Values)
            {
                if (instance != null)
                    Despawn(instance);
            }

            instances.Clear();
        }
    }
}
