using Egregore.Testing;

namespace Egregore.Server.Core.Tests;

/// <summary>An exception in the rules fails a test, even if no call is waiting for them.</summary>
public sealed partial class RuleExceptionTests
{
    [Theory]
    [InlineData("tick")]
    [InlineData("key")]
    [InlineData("loop")]
    [InlineData("timer")]
    [InlineData("leave")]
    public void Advancing_time_throws_unless_the_test_expects_exceptions(string place)
    {
        var failure = Assert.Throws<InvalidOperationException>(() => Play(new()));
        Assert.Contains(place, failure.InnerException!.Message, StringComparison.Ordinal);

        var lenient = new TestWorld<Faulty> { ExpectsExceptions = true };
        Play(lenient);
        Assert.Contains(lenient.Log, line => line.Contains(failure.InnerException.Message, StringComparison.Ordinal));

        void Play(TestWorld<Faulty> world)
        {
            var ada = world.Join("Ada");
            world.Call(Faulty.Calls.Break(place));
            world.Advance(seconds: 1);
            ada.Leave();
            world.Advance(seconds: 1);
        }
    }

    internal sealed partial class Faulty : Game
    {
        [Table]
        public partial record Bug([Key] string Place);

        protected override IMotion Motion => new TopDown();

        protected override void OnTick(ReducerContext ctx)
        {
            FailIn("tick");
            if (Bugs.Find("key") is { } bug)
                Bugs.Insert(bug);
        }

        protected override void OnLeave(ReducerContext ctx) => FailIn("leave");

        [Reducer(EveryMs = 100)]
        private void Loop(ReducerContext ctx) => FailIn("loop");

        [Reducer(Internal = true)]
        private void Ring(ReducerContext ctx) => FailIn("timer");

        [Reducer(Internal = true)]
        private void Break(ReducerContext ctx, string place)
        {
            Bugs.Put(new Bug(place));
            ctx.Schedule(Calls.Ring(), ctx.WorldTimeMs + 500);
        }

        private void FailIn(string place)
        {
            if (Bugs.Contains(place))
                throw new InvalidDataException(place);
        }
    }
}
