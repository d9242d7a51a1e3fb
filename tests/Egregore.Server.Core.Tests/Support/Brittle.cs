namespace Egregore.Server.Core.Tests.Support;

/// <summary>The motion of <see cref="LineGame"/> with a bug: its step throws on one input.</summary>
internal sealed class Brittle : LineGame.Rules
{
    public static readonly LineInput Poison = new(100, 0, Look: 666);

    protected override LineState Step(LineState state, LineInput input) =>
        input == Poison ? throw new DivideByZeroException() : base.Step(state, input);
}
