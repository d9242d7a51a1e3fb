using Egregore.Client.Core;
using Egregore.Internal;
using Egregore.Protocol;
using Egregore.World;

namespace Egregore.Server.Tests.Conversations;

/// <summary>Plays a conversation to the C# client. web/test/replay.ts does the same in TypeScript.</summary>
internal sealed class Replay : IClientPlatform
{
    private readonly ClientCore _core;
    private readonly List<string> _lines = [];

    public Replay(byte[] key, long nowMs)
    {
        var world = WorldDefinition.Of(new Bazaar());
        var tables = world.Tables.Where(table => !table.IsHidden).ToArray();
        _core = new ClientCore(key, "Ada", world, new(), seed: 1, this, nowMs);
        foreach (var table in tables)
        {
            _core.Cache.Watch(table, (row, exists) =>
                _lines.Add($"{(exists ? "put" : "delete")} {table.Name} {Text(row)}")
            );
        }

        _core.Cache.Settled = result =>
            _lines.Add($"settle {result.Request} {result.Code} {result.Text}{Text(result.Value)}");
        _core.Events.Received += (index, _, bytes) => _lines.Add($"event {index} {Text(bytes)}");
        _core.ChatReceived += (player, text) => _lines.Add($"said {player} {text}");
    }

    public void TakeOver(byte[] takeover, byte[] known, long nowMs)
    {
        Assert.Equal(VerifyError.None, Takeover.TryRead(takeover, out var session));
        _core.TakeOver(session!, known, nowMs);
        Assert.True(_core.HasRows);
        Assert.Equal(0, _core.Stats.ServerMessagesRefused);
    }

    /// <summary>A line for each changed row, sent or settled call, event, chat message and moved player.</summary>
    public string[] Run(Step step)
    {
        _lines.Clear();
        if (step.What == "open")
            _core.ServerOpened("ticket", step.AtMs);
        else if (step.What == "close")
            _core.ServerClosed(step.AtMs);
        else if (step.What == "receive")
            Receive(step);
        else
            _core.Call(new ReducerCall(step.What["call ".Length..], step.Bytes), step.AtMs);
        _core.Tick(step.AtMs);
        return [.. _lines];
    }

    public void SendServer(ReadOnlySpan<byte> message)
    {
        EnvelopeCodec.TryRead(message, out var envelope);
        if (envelope.Header.Kind == Kind.Call && CallRequest.TryRead(envelope.Payload, out var call) == default)
            _lines.Add($"send {call!.Request} {call.Reducer}{(call.Size > 0 ? $" {call.Size}" : "")}");
        if (envelope.Header.Kind == Kind.Piece && Piece.TryRead(envelope.Payload, out var piece) == default)
            _lines.Add($"piece {piece!.Request} {piece.Start} {Text(piece.Bytes)}");
        if (envelope.Header.Kind == Kind.Hello && Hello.TryRead(envelope.Payload, out var hello) == default)
            _lines.Add($"hello {hello!.Game} {hello.Protocol} {hello.Session}");
    }

    public void SendLink(PeerId peer, LinkChannel channel, ReadOnlySpan<byte> message) { }

    public void Dial(PeerId peer, uint connection) { }

    public void RemoteSignal(PeerId peer, uint connection, SignalType type, string data, string mid) { }

    public void HangUp(PeerId peer) { }

    public void Sign(uint request, ReadOnlySpan<byte> bytes) { }

    public void Verify(
        uint request,
        ReadOnlySpan<byte> publicKey,
        ReadOnlySpan<byte> signature,
        ReadOnlySpan<byte> bytes
    ) { }

    private void Receive(Step step)
    {
        _core.ReceiveServer(step.Bytes, step.AtMs);
        EnvelopeCodec.TryRead(step.Bytes, out var envelope);
        foreach (var other in envelope.Header.Kind == Kind.Snapshot ? _core.Neighbours : [])
        {
            var at = _core.World.Motion!.Position(other.Track.Newest);
            _lines.Add($"see {other.Name} {at.RawX} {at.RawY} {Text(other.Track.Newest.ToArray())}");
        }
    }

    private static string Text(ReadOnlyMemory<byte> bytes) => Convert.ToBase64String(bytes.Span);
}
