using Egregore.Protocol;
using Egregore.Testing;

namespace Egregore.Server.Tests.Conversations;

/// <summary>One event in a client's conversation with the server.</summary>
/// <param name="AtMs">The client's clock.</param>
/// <param name="What"><c>open</c> or <c>close</c> for its socket, <c>receive</c>, or <c>call NAME</c>.</param>
/// <param name="Bytes">The envelope, or the arguments.</param>
/// <param name="Then">What the client does in response; see <see cref="Replay"/>.</param>
internal sealed record Step(long AtMs, string What, byte[] Bytes, string[] Then);

internal sealed record Conversation(string Name, byte[] Key, Step[] Steps);

/// <summary>Records the real server's messages to Ada, who poses as a thin client.</summary>
internal sealed class Recorder
{
    private readonly List<Step> _steps = [];
    private bool _isOpen;

    public Recorder(ulong seed)
    {
        World = new TestWorld<Bazaar>(
            seed,
            new()
            {
                Network = new() { LatencyMs = 30, JitterMs = 20 },
            }
        );
        Bob = World.Join("Bob");
        Ada = World.Add("Ada", "", null, World.Random.NextKey());
        Ada.Client.Arriving = (_, message) => Add("receive", message);
        Ada.Client.Filter = SendAsThinClient;
        Ada.WaitUntilJoined();
    }

    public TestWorld World { get; }

    public TestPlayer Ada { get; }

    public TestPlayer Bob { get; }

    public void Call(ReducerCall call)
    {
        if (_isOpen && Ada.Client.Connection is null)
            Add("close", []);
        Add($"call {call.Reducer}", call.Arguments.ToArray());
        Ada.BeginCall(call);
    }

    /// <summary>Ada's connection ends, and the messages in flight to her are lost.</summary>
    public void Disconnect(double seconds)
    {
        Ada.IsOffline = true;
        World.Advance(seconds);
        Ada.IsOffline = false;
    }

    public Conversation Finish(string name)
    {
        World.AdvanceUntil(() => Ada.IsConnected && Ada.ClientCore.Cache.PendingCount == 0);
        World.Advance(0.3);
        var replay = new Replay(Ada.Client.PlayerKey, _steps[0].AtMs);
        return new(name, Ada.Client.PlayerKey, [.. _steps.Select(step => step with { Then = replay.Run(step) })]);
    }

    private void SendAsThinClient(PeerId to, byte[] message, Action<byte[]> send)
    {
        EnvelopeCodec.TryRead(message, out var envelope);
        if (envelope.Header.Kind == Kind.Hello)
        {
            if (_isOpen)
                Add("close", []);
            Add("open", []);
            Hello.TryRead(envelope.Payload, out var hello);
            send(Envelopes.Write(Kind.Hello, 0, (hello! with { IsThin = true }).ToArray()));
        }
        else if (envelope.Header.Kind is Kind.Call or Kind.Piece or Kind.Inputs or Kind.Ping or Kind.DeltaAck)
        {
            send(message);
        }
    }

    private void Add(string label, byte[] bytes)
    {
        _isOpen = label == "open" || (_isOpen && label != "close");
        _steps.Add(new(World.NowMs, label, bytes, []));
    }
}
