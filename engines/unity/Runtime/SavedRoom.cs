using System;
using System.Threading.Tasks;
using Egregore.Interop;

namespace Egregore
{
    /// <summary>One of a player's used save slots.</summary>
    public sealed class SavedRoom
    {
        private SavedRoom(CSave save)
        {
            Id = save.Id;
            Slot = save.Slot;
            Title = save.Title.ToText();
            SavedAtMs = save.SavedAtMs;
        }

        /// <summary>Identifies this save.</summary>
        public long Id { get; }

        /// <summary>The index for <see cref="JoinOptions.LoadSlot"/>.</summary>
        public int Slot { get; }

        /// <summary>The title that the game has given it.</summary>
        public string Title { get; }

        /// <summary>When it was saved, in milliseconds since the Unix epoch.</summary>
        public long SavedAtMs { get; }

        /// <summary>Fetches the used slots, in order. The player needs a key file or a token.</summary>
        /// <exception cref="EgregoreException">From the task: the server is unreachable or refuses.</exception>
        public static unsafe Task<SavedRoom[]> FetchAsync(JoinOptions player) => RequestAsync(player, options =>
            {
                CList saves;
                Library.Check(Library.egregore_list_saves(&options, &saves));
                return saves.ToArray((CSave save) => new SavedRoom(save));
            });

        /// <summary>Fetches a slot as a sealed file, for <see cref="JoinOptions.LoadFile"/>.</summary>
        /// <exception cref="EgregoreException">
        /// From the task: the slot is empty, the game allows no files, or the server is unreachable.
        /// </exception>
        public static unsafe Task<byte[]> DownloadAsync(JoinOptions player, int slot) => RequestAsync(player, options =>
            {
                CList file;
                Library.Check(Library.egregore_download_save(&options, slot, &file));
                return file.AsSpan<byte>().ToArray();
            });

        private static Task<T> RequestAsync<T>(JoinOptions player, Func<COptions, T> request)
        {
            var arena = new Arena();
            var options = player.ToNative(arena);
            return Task.Run(() =>
            {
                var result = request(options);
                GC.KeepAlive(arena);
                return result;
            });
        }
    }
}
