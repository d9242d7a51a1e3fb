using Egregore.Wire;
using Egregore.World;

namespace Egregore.Modules;

/// <summary>Marks the module that gives a game NPCs.</summary>
internal interface INpcRules
{
    /// <summary>The number of NPCs for which each world reserves handles.</summary>
    int NpcsMax { get; }
}

/// <summary>
/// The players of one world who have no connection. Every <see cref="IWorldHost"/> of a server is one.
/// </summary>
internal interface INpcWorld
{
    /// <summary>Whether this is the last iteration of the world's loop whose transactions are stored.</summary>
    bool IsStopping { get; }

    /// <summary>
    /// Puts a player into the world: in a motion state, or if that is empty at a position, or else where the motion
    /// spawns it.
    /// </summary>
    /// <exception cref="InvalidOperationException">The world has no handle left.</exception>
    INpcBody Add(PeerId id, string name, Position? at, ReadOnlySpan<byte> state);

    /// <summary>A random number that no client can predict.</summary>
    ulong NextSecret();

    /// <summary>Logs an exception. The lines are rate limited.</summary>
    void Fail(string what, Exception exception);
}

/// <summary>One player without a connection. The server steps it, and shows it to others, like any player.</summary>
internal interface INpcBody
{
    /// <summary>Its newest motion state.</summary>
    ReadOnlySpan<byte> State { get; }

    /// <summary>Whether a reducer has kicked or banned it.</summary>
    bool IsKicked { get; }

    /// <summary>Set when a reducer changes its motion state.</summary>
    bool WasChanged { get; set; }

    /// <summary>Chooses its input in each tick, between two transactions. Null: it takes no steps.</summary>
    INpcDriver? Driver { get; set; }

    /// <summary>Adds the nearest players and the nearest NPCs that it may see, nearest first.</summary>
    /// <param name="units">The range, which the server's own sight bounds.</param>
    /// <param name="countMax">The most players, and the most NPCs.</param>
    /// <param name="seen">Receives them.</param>
    void Look(int units, int countMax, List<(PeerId Id, Position At, bool IsNpc)> seen);

    /// <summary>Runs a reducer with the checks that apply to a player's call.</summary>
    CallOutcome Call(ReducerCall call);

    /// <summary>Takes it out of the world.</summary>
    void Remove();
}

/// <summary>Chooses a player's input.</summary>
internal interface INpcDriver
{
    /// <summary>Writes the input for the motion's next tick.</summary>
    void Steer(ReadOnlySpan<byte> state, Span<byte> input, long nowMs);
}

/// <summary>A kind of NPC that can also play a real client, for load tests.</summary>
internal interface IClientMindFactory
{
    /// <param name="rows">The client's cache.</param>
    /// <param name="self">Its player.</param>
    /// <param name="name">Its name.</param>
    /// <param name="home">The centre of its life.</param>
    /// <param name="seed">Determines its random numbers.</param>
    IClientMind Create(Database rows, PeerId self, string name, Position home, ulong seed);
}

/// <summary>The mind of one client.</summary>
internal interface IClientMind : INpcDriver
{
    /// <summary>Thinks if it is time to, and returns the reducer calls to send.</summary>
    /// <param name="state">The player's motion state.</param>
    /// <param name="others">The players that the client shows; enumerated only if the mind looks around.</param>
    /// <param name="nowMs">The client's clock.</param>
    IEnumerable<ReducerCall> Think(
        ReadOnlySpan<byte> state,
        IEnumerable<(PeerId Id, Position At, bool IsNpc)> others,
        long nowMs
    );
}

/// <summary>An <see cref="IClientHost"/> that knows the game's tables and motion.</summary>
internal interface IDefinedClient
{
    WorldDefinition Definition { get; }
}
