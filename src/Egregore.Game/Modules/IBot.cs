using Egregore.World;

namespace Egregore.Modules;

/// <summary>
/// A player without a connection, whose inputs and calls come from a <see cref="WorldModule"/>. The server steps it and
/// shows it to others like any player, but it takes no seat. Create one with <see cref="IWorldModuleContext.AddBot"/>.
/// </summary>
public interface IBot
{
    /// <summary>Its current motion state.</summary>
    ReadOnlySpan<byte> State { get; }

    /// <summary>Whether a reducer has kicked or banned it. Its module should then remove it.</summary>
    bool IsKicked { get; }

    /// <summary>Set when a reducer changes its motion state. Its module may clear it.</summary>
    bool WasChanged { get; set; }

    /// <summary>Chooses its input in each tick, and must not throw. Null: it takes no steps.</summary>
    IBotDriver? Driver { get; set; }

    /// <summary>Adds all players and bots that it may see within a range, in no particular order.</summary>
    /// <param name="units">The range. It sees no farther than a player.</param>
    /// <param name="seen">Receives them.</param>
    void FindNearby(int units, List<(PeerId Id, Position At, bool IsBot)> seen);

    /// <summary>A player or a bot, if a player in this one's place could see it; otherwise null.</summary>
    (Position At, bool IsBot)? Locate(PeerId other);

    /// <summary>Runs a reducer with the checks that apply to a player's call.</summary>
    /// <returns>
    /// A call that has to wait for shared rows runs later, and counts as accepted with transaction 0.
    /// </returns>
    CallOutcome Call(ReducerCall call);

    /// <summary>Runs <c>OnJoin</c> again after a restart, to rebuild its non-durable rows.</summary>
    void Rejoin();

    /// <summary>Removes it from the world.</summary>
    void Remove();
}

/// <summary>Chooses a bot's inputs.</summary>
public interface IBotDriver
{
    /// <summary>Writes the input for the motion's next tick.</summary>
    void ChooseInput(ReadOnlySpan<byte> state, Span<byte> input, long nowMs);
}

/// <summary>Creates the players of <c>egregore bots</c>, which finds it in the game's assembly.</summary>
public interface IClientBotFactory
{
    /// <summary>Creates the bot of one client.</summary>
    /// <param name="rows">The client's cache.</param>
    /// <param name="self">Its player.</param>
    /// <param name="name">Its name.</param>
    /// <param name="home">The position around which it should play.</param>
    /// <param name="seed">Determines its random numbers.</param>
    IClientBot Create(Database rows, PeerId self, string name, Position home, ulong seed);
}

/// <summary>Controls a real client in a load test.</summary>
public interface IClientBot : IBotDriver
{
    /// <summary>Called in each tick. Returns the reducer calls to send.</summary>
    /// <param name="state">The player's motion state.</param>
    /// <param name="others">The players that the client shows, computed when they are enumerated.</param>
    /// <param name="nowMs">The client's clock.</param>
    IEnumerable<ReducerCall> Think(
        ReadOnlySpan<byte> state,
        IEnumerable<(PeerId Id, Position At, bool IsBot)> others,
        long nowMs
    );
}

/// <summary>Helpers that a module's reducers call for bots, which have no session.</summary>
public static class BotRules
{
    /// <summary>The name of a player or a bot, or else the start of its id.</summary>
    public static string NameOf(Database db, PeerId player) => StoredNames.NameOf(db, player);

    /// <summary>Runs <c>OnJoin</c> of the modules and of the game for the sender, in this transaction.</summary>
    public static void Join(ReducerContext ctx) => ctx.Run(new ReducerCall(EngineNames.Connect, default));

    /// <summary>Runs <c>OnLeave</c> of the game and of the modules for the sender, in this transaction.</summary>
    public static void Leave(ReducerContext ctx) => ctx.Run(new ReducerCall(EngineNames.Disconnect, default));
}
