using Egregore.Protocol;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;

namespace Egregore.Server.Core.Tests;

public sealed class ActionTests
{
    [Fact]
    public void A_call_is_answered_once_it_is_durable_and_its_rows_reach_the_others()
    {
        var world = LineWorld.Start();
        var actor = RawClient.Join(world);
        var watcher = RawClient.Join(world);
        watcher.Receive(Kind.Delta);
        actor.SendCall(1, "set-mark", new SetMark { Id = 3, Text = "hello" }.ToArray());
        var result = actor.Receive(Kind.CallResult).As<CallResult>();
        Assert.Equal((RefusalCode.None, 1u), (result.Code, result.Request));
        Assert.NotEqual(0UL, result.Transaction);

        watcher.Receive(Kind.Delta);
        var mark = Assert.Single(watcher.Marks);
        Assert.Equal((3u, "hello"), (mark.Id, mark.Text));
    }

    [Fact]
    public void Invalid_calls_get_a_reason_and_leave_no_trace()
    {
        var world = LineWorld.Start();
        world.ExpectsExceptions = true;
        var client = RawClient.Join(world);
        var arguments = new SetMark { Id = 1, Text = "x" }.ToArray();
        Assert.Equal(RefusalCode.UnknownReducer, Result(client, 1, "no-such", arguments));
        Assert.Equal(RefusalCode.UnknownReducer, Result(client, 2, "$connect", []));
        Assert.Equal(RefusalCode.BadArguments, Result(client, 3, "set-mark", [1, 2, 3]));
        Assert.Equal(
            RefusalCode.Rejected,
            Result(client, 4, "set-mark", new SetMark { Id = LineGame.IdMax + 1 }.ToArray())
        );
        Assert.Equal(RefusalCode.Internal, Result(client, 5, "fail", arguments));
        Assert.Equal(RefusalCode.TooLarge, Result(client, 6, "set-mark", new byte[8000]));
        Assert.Equal(RefusalCode.None, Result(client, 7, "set-mark", arguments));
    }

    [Fact]
    public void A_repeated_request_is_answered_as_before_and_not_run_again()
    {
        var world = LineWorld.Start();
        var client = RawClient.Join(world);
        var arguments = new SetMark { Id = 1, Text = "x" }.ToArray();
        client.SendCall(1, "set-mark", arguments);
        var first = client.Receive(Kind.CallResult).As<CallResult>();
        client.SendCall(1, "set-mark", arguments);
        var second = client.Receive(Kind.CallResult).As<CallResult>();
        Assert.Equal(first, second);
    }

    [Theory]
    [InlineData(200)]
    [InlineData(40)]
    public void A_burst_of_calls_is_paced_to_the_servers_rate(int messagesPerSecond)
    {
        var world = new TestWorld<Dice>(
            options: new()
            {
                Server = new() { CallsPerSecond = 5, MessagesPerSecond = messagesPerSecond },
            }
        );
        var ada = world.Join("Ada");
        ada.ClientCore.RefusedByServer += refusal => Assert.Fail(refusal.Text);
        var calls = Enumerable.Range(0, 15).Select(_ => ada.BeginCall(Dice.Calls.Roll(-1))).ToArray();
        world.AdvanceUntil(() => calls.All(call => call.IsDone), secondsMax: 3);
        Assert.All(calls, call => Assert.Equal("A die has sides.", call.Error));
    }

    private static RefusalCode Result(RawClient client, uint request, string reducer, byte[] arguments)
    {
        client.SendCall(request, reducer, arguments);
        var result = client.Receive(Kind.CallResult, r => r.As<CallResult>().Request == request).As<CallResult>();
        Assert.Equal(result.Code == RefusalCode.None, result.Transaction != 0);
        return result.Code;
    }
}
