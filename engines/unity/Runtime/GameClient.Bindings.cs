#nullable enable

using System;
using System.Collections.Generic;
using System.Threading.Tasks;
using Egregore.Interop;
using static Egregore.Interop.Library;

namespace Egregore
{
    // What the generated bindings call. They add tables and events in the order of the library's indexes.
    public sealed unsafe partial class GameClient
    {
        // Each function copies a message, and returns the action that raises its event.
        private readonly List<Func<CMessage, Action>> _tables = new List<Func<CMessage, Action>>();
        private readonly List<Func<CMessage, Action>> _events = new List<Func<CMessage, Action>>();
        private readonly List<Func<CMessage, Action>> _cancellations = new List<Func<CMessage, Action>>();
        private readonly Dictionary<ulong, IPendingCall> _calls = new Dictionary<ulong, IPendingCall>();

        private interface IPendingCall
        {
            void Receive(CMessage answer);

            void Complete();
        }

        /// <summary>Memory for the arguments of one native function.</summary>
        internal Arena Scratch()
        {
            _scratch.Reset();
            return _scratch;
        }

        internal Table<TRow, TKey> AddTable<TNative, TRow, TKey>(Func<TNative, TRow> read, Func<TRow, TKey> keyOf)
            where TNative : unmanaged
            where TRow : struct
            where TKey : notnull
        {
            var index = _tables.Count;
            var table = new Table<TRow, TKey>(keyOf, ReadSmoothed);
            _tables.Add(message => table.Apply(RowAt(message.Before), RowAt(message.Value)));
            Check(egregore_watch(_handle, index));
            return table;

            TRow? RowAt(nint row) => row == 0 ? default(TRow?) : read(*(TNative*)row);

            void ReadSmoothed(List<TRow> rows)
            {
                CList list;
                Check(egregore_smoothed_rows(_handle, index, sizeof(TNative), &list));
                foreach (var row in list.AsSpan<TNative>())
                    rows.Add(read(row));
            }
        }

        internal void AddEvent<TNative, T>(MessageKind kind, Func<TNative, T> read, Func<Action<T>?> listeners)
            where TNative : unmanaged =>
            (kind == MessageKind.Event ? _events : _cancellations).Add(message =>
            {
                var value = read(*(TNative*)message.Value);
                return () => listeners()?.Invoke(value);
            });

        internal Task<T> Call<TArguments, T>(ulong handle, int reducer, TArguments arguments, Func<nint, T> read)
            where TArguments : unmanaged
        {
            ulong id;
            var status = egregore_call(handle, reducer, &arguments, sizeof(TArguments), &id);
            if (status != Status.Ok)
                return Task.FromException<T>(Error(status));
            var call = new PendingCall<T>(read);
            _calls.Add(id, call);
            return call.Task;
        }

        internal T Query<TArguments, TResult, T>(ulong handle, int query, TArguments arguments, Func<TResult, T> read)
            where TArguments : unmanaged
            where TResult : unmanaged
        {
            TResult result;
            Check(egregore_query(handle, query, &arguments, sizeof(TArguments), &result, sizeof(TResult)));
            return read(result);
        }

        private void Complete(ulong id)
        {
            if (_calls.Remove(id, out var call))
                call.Complete();
        }

        private sealed class PendingCall<T> : TaskCompletionSource<T>, IPendingCall
        {
            private readonly Func<nint, T> _read;
            private Status _status = Status.NoAnswer;
            private string _reason = "The client has left. The call may have run.";
            private T _value = default!;

            public PendingCall(Func<nint, T> read) => _read = read;

            public void Receive(CMessage answer)
            {
                (_status, _reason) = (answer.Status, answer.Text.ToText());
                if (_status == Status.Ok)
                    _value = _read(answer.Value);
            }

            public void Complete()
            {
                if (_status == Status.Ok)
                    SetResult(_value);
                else
                    SetException(new EgregoreException(_status, _reason));
            }
        }
    }
}
