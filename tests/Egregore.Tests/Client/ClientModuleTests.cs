using Egregore.Client.Core.Tests.Support;
using Egregore.Modules;
using Egregore.Protocol;

namespace Egregore.Client.Core.Tests;

/// <summary>The client part of a module.</summary>
public sealed class ClientModuleTests
{
    private readonly Arena _arena = new();
    private readonly Postman _adas = new();
    private readonly Postman _bobs = new();
    private readonly Puppet _ada;
    private readonly Puppet _bob;

    public ClientModuleTests()
    {
        (_ada, _bob) = (_arena.Add("Ada"), _arena.Add("Bob"));
        _ada.ClientCore.Modules.Add("postman", _adas);
        _bob.ClientCore.Modules.Add("postman", _bobs);
        _arena.Join(_ada, _bob);
        _arena.Run(3_000);
        _arena.StopServer();
    }

    [Fact]
    public void It_exchanges_messages_with_its_instances_on_other_machines_and_with_its_page()
    {
        var emitted = new List<byte>();
        _bob.ClientCore.Modules.Emitted += (_, payload) => emitted.AddRange(payload.Span);
        Assert.True(_adas.Mail.Publish([1]));
        Assert.True(_adas.Mail.Send(_bob.Id, [2]));
        Assert.False(_adas.Mail.Send(default, [3]));
        Assert.True(_adas.Mail.Route(_bob.Id, [4]));
        _arena.Run(500);
        var ada = _ada.Id;
        Assert.Equal([(ada, 1, false), (ada, 2, true)], _bobs.Letters.Order());
        Assert.Equal<byte>([1, 2], [.. emitted.Order()]);
        Assert.Equal([(ada, 4)], _bobs.Routed);
        Assert.Equal([7], _bob.ClientCore.Modules.Request("postman", [6], _arena.NowMs));
        Assert.Equal([ada], _bobs.Mail.Players);
    }

    [Fact]
    public void It_signs_and_verifies_with_the_players_key()
    {
        var answers = new List<bool>();
        _adas.Mail.Sign([1, 2], signature =>
        {
            _bobs.Mail.Verify(_adas.Mail.PublicKey.Span, signature.Span, [1, 2], answers.Add);
            _bobs.Mail.Verify(_adas.Mail.PublicKey.Span, signature.Span, [1, 3], answers.Add);
        });
        _arena.Run(100);
        Assert.Equal([true, false], answers);
    }

    [Fact]
    public void Its_exceptions_are_reported_at_a_bounded_rate_and_the_client_continues()
    {
        var failures = new List<string>();
        _bob.ClientCore.Modules.Failed += (name, exception) => failures.Add($"{name} {exception.GetType().Name}");
        // The postman reads the first byte of each message.
        Assert.True(_adas.Mail.Publish([]) && _adas.Mail.Send(_bob.Id, []));
        _arena.Run(200);
        Assert.True(_adas.Mail.Route(_bob.Id, []));
        _bobs.Mail.Sign([1], _ => _bobs.ReceiveRouted(default, []));
        _arena.Run(200);
        Assert.Equal(Enumerable.Repeat("postman IndexOutOfRangeException", 4), failures);

        for (var i = 0; i < 30; i++)
            _adas.Mail.Send(_bob.Id, []);
        _adas.Mail.Send(_bob.Id, [7]);
        _arena.Run(200);
        Assert.Equal(10, failures.Count);
        Assert.Equal([(_ada.Id, 7, true)], _bobs.Letters);
    }

    [Fact]
    public void A_modules_gossip_is_rate_limited()
    {
        var sent = 0;
        for (var i = 0; i < 100; i++)
            sent += _adas.Mail.Publish([1]) ? 1 : 0;
        _arena.Run(500);
        Assert.Equal(40, sent);
        Assert.Equal(40, _bobs.Letters.Count);
    }

    [Fact]
    public void Messages_from_the_server_reach_the_named_module_and_the_host()
    {
        var received = new List<(string, int)>();
        _ada.ClientCore.Modules.MessageReceived += (name, body) => received.Add((name, body.Span[0]));
        _arena.Join(_ada);
        _ada.Inject(Kind.Module, new ModuleMessage { Name = "postman", Body = new byte[] { 1 } }.ToArray());
        _ada.Inject(Kind.Module, new ModuleMessage { Name = "other", Body = new byte[] { 2 } }.ToArray());
        Assert.Equal([1], _adas.FromServer);
        Assert.Equal([("postman", 1), ("other", 2)], received);
    }

    [Fact]
    public void Messages_to_the_server_need_a_session_and_stay_within_the_limits_of_calls()
    {
        Assert.False(_adas.Mail.SendToServer([1]));
        _ada.ClientCore.ServerOpened("ticket", _ada.NowMs);
        var welcome = new Welcome
        {
            Session = 2,
            CallsPerSecond = 5,
            BytesPerSecond = 100_000,
        };
        _ada.Inject(Kind.Welcome, welcome.ToArray());
        Assert.False(_adas.Mail.SendToServer(new byte[ProtocolLimits.ModuleBytesMax + 1]));
        Assert.True(_adas.Mail.SendToServer(new byte[ProtocolLimits.ModuleBytesMax]));
        Assert.False(_adas.Mail.SendToServer(new byte[ProtocolLimits.ModuleBytesMax]));
        Assert.Equal(4, Enumerable.Range(0, 10).Count(_ => _adas.Mail.SendToServer([7])));
        _arena.Run(200);
        Assert.True(_adas.Mail.SendToServer([8]));

        var sent = _ada.SentToServer.FindAll(message => message.Kind == Kind.Module);
        Assert.Equal(6, sent.Count);
        Assert.Equal(new ModuleMessage { Name = "postman", Body = new byte[] { 8 } }.ToArray(), sent[^1].Payload);
    }

    private sealed class Postman : ClientModule
    {
        public List<(PeerId From, int Letter, bool IsDirect)> Letters { get; } = [];

        public List<(PeerId From, int Letter)> Routed { get; } = [];

        public IClientModuleContext Mail => Context;

        public List<byte> FromServer { get; } = [];

        public override void ReceiveFromServer(ReadOnlySpan<byte> message) => FromServer.AddRange(message);

        public override bool Receive(PeerId from, ReadOnlySpan<byte> message, bool isDirect)
        {
            Letters.Add((from, message[0], isDirect));
            Context.Emit(message);
            return true;
        }

        public override void ReceiveRouted(PeerId from, ReadOnlySpan<byte> message) => Routed.Add((from, message[0]));

        public override byte[] HandleRequest(ReadOnlySpan<byte> question) => [(byte)(question[0] + 1)];
    }
}
