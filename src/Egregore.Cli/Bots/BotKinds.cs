using System.Reflection;
using Egregore.Modules;

namespace Egregore.Cli.Bots;

/// <summary>Finds the game's class that plays the bots.</summary>
internal static class BotKinds
{
    private const string Default = "Bot";

    /// <param name="game">Its assembly is searched.</param>
    /// <param name="name">A class's name, in any case. Null: <c>Bot</c> if there is one, or else random inputs.</param>
    /// <exception cref="EgregoreEnvironmentException">There is no such class, or it cannot be created.</exception>
    public static IClientBotFactory Find(Game game, string? name)
    {
        var kinds = Array.FindAll(game.GetType().Assembly.GetTypes(), type =>
            !type.IsAbstract && type.IsAssignableTo(typeof(IClientBotFactory))
        );
        if (
            Array.Find(kinds, type => type.Name.Equals(name ?? Default, StringComparison.OrdinalIgnoreCase))
            is not { } kind
        )
        {
            var known = kinds.Length == 0 ? "none" : string.Join(", ", kinds.Select(type => type.Name));
            return name is null
                ? new RandomBot(0)
                : throw new EgregoreEnvironmentException($"the game has no bot named {name}; it has {known}");
        }

        try
        {
            return (IClientBotFactory)(
                kind.GetConstructor([game.GetType()])?.Invoke([game])
                ?? kind.GetConstructor([])?.Invoke([])
                ?? throw new EgregoreEnvironmentException(
                    $"{kind.Name} needs a public constructor with no parameters, or only the game"
                )
            );
        }
        catch (TargetInvocationException e)
        {
            throw new EgregoreEnvironmentException($"the constructor of {kind.Name} failed: {e.InnerException}", e);
        }
    }

    /// <summary>Changes its input at random every 20 ticks.</summary>
    internal sealed class RandomBot(ulong seed) : IClientBotFactory, IClientBot
    {
        private readonly DeterministicRandom _random = new(seed);
        private int _tick;

        public IClientBot Create(Database rows, PeerId self, string name, Position home, ulong seed) =>
            new RandomBot(seed);

        public IEnumerable<ReducerCall> Think(
            ReadOnlySpan<byte> state,
            IEnumerable<(PeerId Id, Position At, bool IsBot)> others,
            long nowMs
        ) => [];

        public void ChooseInput(ReadOnlySpan<byte> state, Span<byte> input, long nowMs)
        {
            if (_tick++ % 20 != 0)
                return;
            foreach (ref var part in input)
                part = (byte)_random.Next(256);
        }
    }
}
