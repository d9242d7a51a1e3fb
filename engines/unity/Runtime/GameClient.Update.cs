#nullable enable

using System;
using System.Collections.Generic;
using Egregore.Interop;

namespace Egregore
{
    // An update copies the whole frame before it calls a listener, which may free the frame by leaving. The lambdas
    // are in methods of their own, so that a frame without changes allocates nothing.
    public sealed unsafe partial class GameClient
    {
        private readonly List<GamePlayer> _players = new List<GamePlayer>();
        private readonly Dictionary<PeerId, GamePlayer> _playersById = new Dictionary<PeerId, GamePlayer>();
        private readonly Queue<Action> _notifications = new Queue<Action>();
        private CFrame _frame;

        /// <summary>Receives, predicts and sends, and then raises the events.</summary>
        /// <exception cref="AggregateException">Listeners have thrown. The other events were still raised.</exception>
        public void Update()
        {
            if (_isOver)
                return;
            CFrame frame;
            var status = Library.egregore_update(_handle, &frame);
            if (status is Status.Ok or Status.Ended)
                Receive(frame);
            if (status is Status.Connect or Status.Ended)
                End(Library.Error(status));
            else if (status < 0)
                throw Library.Error(status);
            RaiseEvents();
        }

        private void End(EgregoreException reason)
        {
            _isOver = true;
            _notifications.Enqueue(() => Ended?.Invoke(reason));
        }

        private void Receive(CFrame frame)
        {
            if (Self == default)
            {
                Room = frame.Room.ToText();
                _notifications.Enqueue(() => Joined?.Invoke());
            }

            _frame = frame;
            Show(frame.Players.AsSpan<CPlayer>());
            foreach (var message in frame.Messages.AsSpan<CMessage>())
                _notifications.Enqueue(Receive(message));
        }

        private void Show(Span<CPlayer> players)
        {
            foreach (var player in _players)
                player.IsVisible = false;
            foreach (var native in players)
            {
                var id = Marshalling.Read(native.Id);
                (_playersById.TryGetValue(id, out var known) ? known : Add(new GamePlayer(id))).Show(native);
            }

            for (var i = _players.Count - 1; i >= 0; i--)
            {
                if (!_players[i].IsVisible)
                    Remove(_players[i]);
            }
        }

        private GamePlayer Add(GamePlayer player)
        {
            _players.Add(_playersById[player.Id] = player);
            _notifications.Enqueue(() => PlayerAppeared?.Invoke(player));
            return player;
        }

        private void Remove(GamePlayer player)
        {
            _players.Remove(player);
            _playersById.Remove(player.Id);
            _notifications.Enqueue(() => PlayerDisappeared?.Invoke(player));
        }

        private Action Receive(CMessage message)
        {
            var text = message.Text.ToText();
            switch (message.Kind)
            {
                case MessageKind.Row:
                    return _tables[message.Index](message);
                case MessageKind.Event:
                    return _events[message.Index](message);
                case MessageKind.Cancelled:
                    return _cancellations[message.Index](message);
                case MessageKind.Answer:
                    _calls[message.Call].Receive(message);
                    return () => Complete(message.Call);
                case MessageKind.Chat:
                    return () => Said?.Invoke(Marshalling.Read(message.Peer), text);
                case MessageKind.Notice:
                    return () => NoticeReceived?.Invoke(text);
                case MessageKind.Module:
                    var bytes = new Span<byte>((void*)message.Value, message.Size).ToArray();
                    return () => ModuleMessageReceived?.Invoke(text, bytes);
                case MessageKind.ModuleEvent:
                    var data = new Span<byte>((void*)message.Value, message.Size).ToArray();
                    return () => ModuleEmitted?.Invoke(text, data);
                default:
                    return () => ModuleFailed?.Invoke(text);
            }
        }

        private void RaiseEvents()
        {
            List<Exception>? failures = null;
            while (_notifications.Count > 0)
            {
                try
                {
                    _notifications.Dequeue()();
                }
                catch (Exception e)
                {
                    (failures ??= new List<Exception>()).Add(e);
                }
            }

            if (failures != null)
                throw new AggregateException(failures);
        }
    }
}
