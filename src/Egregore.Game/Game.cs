using System.ComponentModel;
using System.Text;
using Egregore.Internal;
using Egregore.Protocol;
using Egregore.World;
using Egregore.World.Rollback;

namespace Egregore;

/// <summary>
/// A game: derive a partial class from it, and declare its <see cref="TableAttribute">tables</see> and
/// <see cref="ReducerAttribute">reducers</see> in it, or in its <see cref="Systems"/>. The same classes run on the
/// server and on players' machines.
/// </summary>
public abstract partial class Game : GameSystem
{
    private IMotion? _motion;
    private IReadOnlyList<Module>? _modules;

    /// <summary>The class's name in lower case, as in <c>coin-rush</c>.</summary>
    public virtual string Name => Lower(GetType().Name);

    /// <summary>The game's version. Increase it when the meaning of rows changes. Default 1.</summary>
    public virtual int Version => 1;

    /// <summary>
    /// The maximum number of players in one room, 1 to 1,000, or 0 for a game without rooms. Default 64. With
    /// <see cref="Netcode.Rollback"/>, the limit is 32, and the main world has as many seats as a room. The default is
    /// then 16, the most that can all link to each other.
    /// </summary>
    public virtual int PlayersMax => Netcode == Netcode.Rollback ? 1 + ProtocolLimits.RollbackLinksMax : 64;

    /// <summary>
    /// The maximum number of players whose last position a world stores for their return, 1 to 1,000,000. The least
    /// recently seen are evicted first. Default 10,000.
    /// </summary>
    public virtual int StoredPositionsMax => 10_000;

    /// <summary>
    /// The side length of a zone, in cells of 16 by 16 units. Zones partition a large world and its rows into squares,
    /// so that several machines can run it. At least 32; default 0: no zones.
    /// </summary>
    public virtual int ZoneCells => 0;

    /// <summary>
    /// How far players see each other and NPCs along the ground, 1 to 96 units. It also applies to rows with a
    /// <see cref="NearbyAttribute">player</see>. Set it to a little more than the screen shows.
    /// <see cref="SightOf"/> can narrow it for each seat. Default 64.
    /// </summary>
    public virtual int SightRange => 64;

    /// <summary>
    /// Fixes the interpolation delay of <see cref="SmoothAttribute">smoothed fields</see>, at up to 5,000 milliseconds.
    /// Clients draw them as they were at the server time <c>now - RTT / 2 - delay</c>. Default 0: each client adapts
    /// the delay to its line, up to 150 milliseconds, or more if a slower loop moves the rows.
    /// </summary>
    public virtual int SmoothDelayMs => 0;

    /// <summary>
    /// The limits of one reducer call: steps, depth of recursion, memory and time. They stop runaway code.
    /// </summary>
    public virtual StepBudget Budget => new();

    /// <summary>
    /// Whether players must not learn each other's IP addresses. Links then go through a TURN server, or through the
    /// game's server if none is configured. Default false: each player decides when it joins.
    /// </summary>
    public virtual bool HidesAddresses => false;

    /// <summary>
    /// The world's options from the host. They are set before the game's tables and motion are created.
    /// </summary>
    protected WorldOptions Options { get; private set; } = new();

    /// <summary>How clients stay in sync with the server. Default: <see cref="Netcode.Replicated"/>.</summary>
    /// <remarks>
    /// With <see cref="Netcode.Rollback"/>, browsers get the code of every system's <c>OnTick</c>, <c>OnEnter</c> and
    /// <c>OnExit</c>, and run it as they run predicted reducers.
    /// </remarks>
    protected virtual Netcode Netcode => Netcode.Replicated;

    /// <summary>
    /// How much of its match a rollback room keeps for replays, 0 to 86,400 seconds, but never more than 1 MiB. Every
    /// player and spectator of the room can fetch it. Default 0: no replays. With replication, it must be 0.
    /// </summary>
    public virtual int ReplaySeconds => 0;

    /// <summary>
    /// How far spectators are kept behind a rollback room's match, so that they cannot coach a player: 0, or less than
    /// <see cref="ReplaySeconds"/>. They then get no live rows, players or events, and watch a live replay. Default 0.
    /// </summary>
    public virtual int SpectatorDelaySeconds => 0;

    /// <summary>How players move. Default: they do not.</summary>
    /// <example><code>protected override IMotion Motion => new TopDown { Speed = 8 };</code></example>
    protected virtual IMotion Motion => new Still();

    /// <summary>
    /// The triggers for <c>OnEnter</c> and <c>OnExit</c>, at most 1,024. Read once for each world.
    /// Default: none.
    /// </summary>
    protected virtual IReadOnlyList<Area> Areas => [];

    /// <summary>
    /// Fog of war: the server sends a viewer only the players for which this rule is true. It may read tables, and runs
    /// ten times a second for each pair of players in sight. Default null: players in sight are visible.
    /// </summary>
    /// <remarks>
    /// The mesh cannot hide positions, so a game with such a rule has no direct links. If the rule
    /// throws, the target is hidden.
    /// </remarks>
    protected virtual VisibilityRule? Visibility => null;

    internal VisibilityRule? ActiveVisibility => Visibility;

    /// <summary>
    /// The other classes of the game's rules. Read once for each world, on the server and on every client. Every world
    /// must list the same classes. Default: none.
    /// </summary>
    /// <remarks>
    /// A hook runs in one transaction: first in the modules, then in these systems in order, and then in the game,
    /// unless the list has <c>this</c> in another place. <c>OnLeave</c>, <c>OnSpectatorLeave</c> and <c>OnRoomEnd</c>
    /// run in reverse.
    /// </remarks>
    /// <example>
    /// <code>protected override IReadOnlyList&lt;GameSystem&gt; Systems => [new Movement(), new Scoring()];</code>
    /// </example>
    protected virtual IReadOnlyList<GameSystem> Systems => [];

    /// <summary>For modules: the instances of <see cref="Systems"/> in this world, and the game itself.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public IReadOnlyList<GameSystem> ActiveSystems => field ??= Arrange(Systems);

    /// <summary>The hooks of the modules, the systems and the game.</summary>
    internal Sequence Hooks => field ??= new([.. ActiveModules, .. ActiveSystems]);

    /// <summary>
    /// The optional features that the game uses, such as chat or a leaderboard. Read once for each world, on the
    /// server and on every client. Default: none.
    /// </summary>
    /// <remarks>
    /// The game does not start if two modules have the same name, or if a table, reducer or query of a module has a
    /// name that the game or another module uses.
    /// </remarks>
    public virtual IReadOnlyList<Module> Modules => [];

    /// <summary>The instances of <see cref="Modules"/> that belong to this game's world.</summary>
    internal IReadOnlyList<Module> ActiveModules => AreModulesDeferred ? [] : _modules ??= Module.Check(Modules);

    /// <summary>Null for a game without accounts.</summary>
    internal Modules.IAccountRules? AccountRules => ActiveModules.OfType<Modules.IAccountRules>().FirstOrDefault();

    /// <summary>While true, <see cref="Modules"/> is not read: a browser has not loaded their assemblies yet.</summary>
    internal bool AreModulesDeferred { get; set; }

    /// <summary>
    /// The team of a player or a spectator, for <see cref="VisibilityAttribute">visibility methods</see> that take one.
    /// It may read tables. Null: it sees no row of such a table.
    /// </summary>
    protected virtual int? TeamOf(PeerId player) => null;

    /// <summary>
    /// What the screen of a player or a spectator shows, for a camera that zooms. The seat gets the rows with a
    /// <see cref="CellAttribute">cell</see> in it, at most to a <see cref="TableAttribute.Range"/> that their table
    /// sets, and the players in it, at most to <see cref="SightRange"/>. Default null: those ranges apply.
    /// </summary>
    /// <remarks>
    /// It runs on the server for each seat whenever rows are sent, so keep it short. It may read tables. If it throws,
    /// that is logged and counts as null.
    /// </remarks>
    protected virtual Sight? SightOf(PeerId seat) => null;

    internal void Define(WorldBuilder world)
    {
        Options = world.Options;
        foreach (var system in ActiveSystems)
            system.Declare(world);
        world.Owner = "the game";
        StoredPositions.Register(world, StoredPositionsMax);
        StoredNames.Register(world);
        Rooms.Register(world);
        if (!Role.IsClient)
            KeyedCalls.Register(world);
        Sanctions.Register(world, Hooks.OnSanction);
        DefineRoom(world);
        DefineMatches(world);
        if (!Role.IsClient)
        {
            Saves.Register(world, this, Hooks.OnLoad);
            Outages.Register(world, Hooks.OnOutage);
            RoomEnds.Register(world, Hooks);
            world.SystemTable("$carried", static (CarriedPart part) => part.Index);
        }

        var areas = Areas;
        if (areas.Count > 0 && (_motion ??= Motion) is Still)
            throw new InvalidOperationException("Areas need a Motion, since nobody enters them without one.");
        AreaHooks.Register(world, areas, Hooks.OnCross);
        world.PredictedCodeHash = HashPredictedCode(Netcode == Netcode.Rollback);
        if (Netcode == Netcode.Rollback)
        {
            DefineRollback(world);
        }
        else if (!Role.IsClient && Hooks.HandlesTick)
        {
            if ((_motion ??= Motion) is Still)
                throw new InvalidOperationException("OnTick needs a Motion. Without one, use [Reducer(EveryMs = 50)].");
            world.Lifecycle(EngineNames.Tick, Hooks.OnTick);
        }

        world.Zones(ZoneCells);
        world.SmoothDelayMs = SmoothDelayMs;
        world.HidesPositions = new(() => Visibility is not null);
        if (!Role.IsClient && ((Delegate)TeamOf).Method.DeclaringType != typeof(Game))
            world.TeamOf = TeamOf;
        if (!Role.IsClient && ((Delegate)SightOf).Method.DeclaringType != typeof(Game))
            world.SightOf = SightOf;
        world.Budget = Budget.Validated();
        world.Modules = ActiveModules;
        foreach (var module in ActiveModules)
            module.Declare(world);
        BotSeats.Register(world, _motion ??= Motion, Hooks);
        LeaderboardViews.Register(world);
        StoredNames.RegisterLists(world);
        world.OnConnect(ctx =>
        {
            BotSeats.HandBack(ctx);
            if (!ctx.IsBot(ctx.Sender))
                Matches.Arrive(ctx);
            Hooks.OnJoin(ctx);
        });
        world.OnDisconnect(ctx =>
        {
            if (IsSpectator(ctx.Sender))
                Hooks.OnSpectatorLeave(ctx);
            else
                Hooks.OnLeave(ctx);
            Presence.Forget(ctx);
            BotSeats.AfterLeave(ctx);
        });
        world.Motion(_motion ??= Motion);
        world.IsStill = _motion is Still;
        world.HasMeshModules = AreModulesDeferred || ActiveModules.Any(module => module.NeedsMesh);
        _motion.Complete(world, AreModulesDeferred ? null : ActiveModules);
        world.CompleteExtensions(AreModulesDeferred ? null : ActiveModules);
    }

    private void DefineRollback(WorldBuilder world)
    {
        var problem =
            (_motion ??= Motion) is Still ? "needs a Motion. For inputs alone, use new Controls<TInput>()"
            : PlayersMax > ProtocolLimits.RollbackPlayersMax
                ? $"allows {ProtocolLimits.RollbackPlayersMax} players, but PlayersMax is {PlayersMax}"
            : ZoneCells > 0 ? "allows no zones, since every client simulates the whole world. Remove ZoneCells"
            : Visibility is not null ? "allows no fog of war, since every client has all positions. Remove Visibility"
            : ReplaySeconds is < 0 or > 86_400 ? $"needs ReplaySeconds of 0 to 86,400, not {ReplaySeconds}"
            : null;
        if (problem is not null)
            throw new InvalidOperationException($"Netcode.Rollback {problem}.");
        world.IsRollback = true;
        world.Lifecycle(EngineNames.Tick, Hooks.OnTick);
        if (!Role.IsClient)
            world.SystemTable(MatchJournal.TableName, static (MatchPart part) => part.Index);
    }

    /// <summary>Registers tables and reducers. The source generator writes it.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    protected abstract override void Register(WorldBuilder world);

    /// <summary>Identifies the code that clients run. The source generator writes it.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    protected virtual ulong HashPredictedCode(bool isRollback) => 0;

    /// <summary>Identifies the version under each netcode, for a client that does not know its room yet.</summary>
    internal string VersionUnder(bool isRollback) =>
        $"{Name}/{Version} {Protocol.ProtocolLimits.Version} {HashPredictedCode(isRollback):x16}";

    internal override void Declare(WorldBuilder world)
    {
        world.Owner = "the game";
        Register(world);
    }

    /// <summary>Checks the list, and appends the game unless it has listed itself.</summary>
    private List<GameSystem> Arrange(IReadOnlyList<GameSystem>? listed)
    {
        List<GameSystem> systems = [];
        foreach (var system in listed ?? throw new ArgumentException("Game.Systems is null: return [] instead."))
        {
            var problem = system switch
            {
                null => "null: create the system, or remove the entry",
                Module => "a module: move it to Game.Modules",
                Game when system != this => "another game: move the shared rules into a GameSystem",
                _ when systems.Contains(system) => "listed twice: remove one entry",
                _ => null,
            };
            if (problem is not null)
                throw new ArgumentException($"Game.Systems[{systems.Count}] is {problem}.");
            systems.Add(system!);
        }
        if (!systems.Contains(this))
            systems.Add(this);
        return systems;
    }

    /// <summary>A class name in lower case, with hyphens between its words.</summary>
    internal static string Lower(string name, string suffix = "")
    {
        // A generic class is named Shop`1.
        if (name.IndexOf('`') is > 0 and var end)
            name = name[..end];
        if (name.Length > suffix.Length && name.EndsWith(suffix, StringComparison.Ordinal))
            name = name[..^suffix.Length];
        var text = new StringBuilder();
        foreach (var c in name)
        {
            if (char.IsAsciiLetterUpper(c) && text.Length > 0)
                text.Append('-');
            text.Append(char.ToLowerInvariant(c));
        }
        return text.ToString();
    }
}
