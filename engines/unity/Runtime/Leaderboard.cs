#nullable enable

using System;
using Egregore.Interop;

namespace Egregore
{
    /// <summary>One entry of a <see cref="Leaderboard"/>.</summary>
    public sealed class LeaderboardEntry
    {
        internal LeaderboardEntry(CEntry entry)
        {
            (Rank, Score, Player) = (entry.Rank, entry.Score, Marshalling.Read(entry.Player));
            (Name, Key) = (entry.Name.ToText(), entry.Key.ToText());
        }

        /// <summary>The rank, starting at 1. Equal scores share a rank.</summary>
        public int Rank { get; }

        /// <summary>The ranked field.</summary>
        public double Score { get; }

        /// <summary>The row's player, if it has one.</summary>
        public PeerId Player { get; }

        /// <summary>That player's name, or else the key.</summary>
        public string Name { get; }

        /// <summary>The row's key, as text.</summary>
        public string Key { get; }
    }

    /// <summary>A live view of a leaderboard. Each read of a property copies its current value.</summary>
    public sealed unsafe class Leaderboard : IDisposable
    {
        private readonly ulong _client;
        private readonly ulong _number;

        internal Leaderboard(ulong client, ulong number) => (_client, _number) = (client, number);

        /// <summary>Whether the server's first answer has arrived.</summary>
        public bool IsLoaded => Read().IsLoaded != 0;

        /// <summary>The number of entries of the whole leaderboard.</summary>
        public int Count => Read().Count;

        /// <summary>The best entries, best first.</summary>
        public LeaderboardEntry[] Top => Read().Top.ToArray((CEntry entry) => new LeaderboardEntry(entry));

        /// <summary>The player's own entry with its neighbours.</summary>
        public LeaderboardEntry[] Around => Read().Around.ToArray((CEntry entry) => new LeaderboardEntry(entry));

        /// <summary>The player's best entry, or null.</summary>
        public LeaderboardEntry? Own => Read().Own is not 0 and var own ? new LeaderboardEntry(*(CEntry*)own) : null;

        /// <summary>Ends the updates.</summary>
        public void Dispose() => Library.egregore_close_leaderboard(_client, _number);

        private CLeaderboard Read()
        {
            CLeaderboard board;
            Library.Check(Library.egregore_read_leaderboard(_client, _number, &board));
            return board;
        }
    }
}
