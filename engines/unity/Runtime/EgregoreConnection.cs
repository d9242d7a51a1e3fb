#nullable enable

using System.IO;
using UnityEngine;
using UnityEngine.Events;

namespace Egregore
{
    /// <summary>Joins a world, updates its client before other scripts run, and leaves when it is disabled.</summary>
    [DefaultExecutionOrder(-100)]
    public sealed class EgregoreConnection : MonoBehaviour
    {
        [Tooltip("The server, the player's name and the room.")]
        public JoinOptions Options = new JoinOptions();

        [Tooltip("Join when the scene starts. Otherwise, call Join.")]
        public bool JoinOnStart = true;

        [Tooltip("Use the same identity in each run. A second running copy then disconnects the first.")]
        public bool RememberPlayer;

        [Tooltip("Raised when the player has joined. Subscribe to the client's events here.")]
        public UnityEvent<GameClient> Joined = new UnityEvent<GameClient>();

        [Tooltip("Raised with the reason if the join fails, or the server ends the session.")]
        public UnityEvent<string> Ended = new UnityEvent<string>();

        private GameClient? _client;

        /// <summary>The client while the player is in a world; otherwise null.</summary>
        public GameClient? Client => _client is { IsPlaying: true } ? _client : null;

        /// <summary>Leaves the current world, and begins to join with <see cref="Options"/>.</summary>
        /// <exception cref="EgregoreException">The server is not a URL, or the loaded library is outdated.</exception>
        public void Join()
        {
            Leave();
            // Without frames, the server would drop a player whose window has lost the focus.
            Application.runInBackground = true;
            ChooseKeyFile();
            var client = _client = new GameClient(Options);
            client.Joined += () => Joined.Invoke(client);
            client.ModuleFailed += Debug.LogError;
            client.Ended += reason =>
            {
                Leave();
                Ended.Invoke(reason.Message);
            };
        }

        /// <summary>Leaves the world, or cancels the join.</summary>
        public void Leave()
        {
            var client = _client;
            _client = null;
            client?.Dispose();
        }

        private void ChooseKeyFile()
        {
            if (RememberPlayer)
                Options.KeyFile ??= Path.Combine(Application.persistentDataPath, "player.key");
        }

        // A menu may list the player's saves before any join.
        private void Awake() => ChooseKeyFile();

        private void Start()
        {
            if (JoinOnStart)
                Join();
        }

        private void Update() => _client?.Update();

        // Also runs before the editor reloads scripts, which the native library outlives.
        private void OnDisable() => Leave();
    }
}
