using System.Reflection;
using System.Runtime.InteropServices.JavaScript;
using System.Runtime.Loader;
using Egregore.Client.Core;
using Egregore.Internal;
using Egregore.Protocol;
using Egregore.World;

namespace Egregore.Browser;

/// <summary>
/// The functions that web/src/runtime/frame.ts calls: <see cref="Step"/> once per frame, and the others rarely. Most of
/// them pass a call on to the <see cref="ClientCore"/>, which documents it.
/// </summary>
internal static partial class Frame
{
    private static BrowserClient? s_tab;
    private static Assembly? s_rules;
    private static Rehearsal? s_rehearsal;

    private static BrowserClient Tab => s_tab ?? throw new InvalidOperationException("Start must be called first.");

    private static ClientCore Core => Tab.Core;

    /// <summary>Begins a <see cref="Rehearsal"/> of <see cref="Start"/>, which ends it.</summary>
    [JSExport]
    internal static void RehearseStart(string type, string seed, string[] tables, bool defersModules) =>
        s_rehearsal = new Rehearsal(() => CreateGame(type, defersModules), ulong.Parse(seed), tables);

    [JSExport]
    internal static void RehearseTakeOver(byte[] session, byte[] known, double nowMs) =>
        s_rehearsal?.AddSession(session, known, (long)nowMs);

    [JSExport]
    internal static bool Rehearse() => s_rehearsal?.RunSlice() == true;

    /// <summary>Creates the game and its client core.</summary>
    /// <param name="type">The assembly-qualified name of the game's class. The page has loaded the assembly.</param>
    /// <param name="seed">The world's seed, as decimal text.</param>
    /// <param name="name">The player's name.</param>
    /// <param name="room">The room's name; empty for the main world.</param>
    /// <param name="tables">Names of the tables that the page wants; records name a table by its index here.</param>
    /// <param name="modules">Names of the game's modules; records name a module by its index here.</param>
    /// <param name="defersModules">Whether the modules' assemblies are loaded later.</param>
    /// <param name="isSpectator">Whether to join as a spectator.</param>
    /// <param name="roomOptions">A FlatBuffer for the game's <c>OnCreate</c>; empty for the defaults.</param>
    /// <param name="nowMs">The page's clock.</param>
    [JSExport]
    internal static void Start(
        string type,
        string seed,
        string name,
        string room,
        string[] tables,
        string[] modules,
        bool defersModules,
        bool isSpectator,
        byte[] roomOptions,
        double nowMs
    )
    {
        s_rehearsal = null;
        var game = CreateGame(type, defersModules);
        var world = WorldDefinition.Of(game, new WorldOptions { Seed = ulong.Parse(seed), Room = room });
        var options = new ClientCoreOptions { IsSpectator = isSpectator, RoomOptions = roomOptions };
        s_tab = new BrowserClient(game, world, name, options, tables, modules, (long)nowMs);
    }

    /// <summary>For <c>egregore dev</c>: loads a new build of the game's assembly, which later starts use.</summary>
    [JSExport]
    internal static void LoadRules(byte[] assembly) =>
        s_rules = new AssemblyLoadContext(name: null).LoadFromStream(new MemoryStream(assembly));

    [JSExport]
    internal static void TakeOver(byte[] session, byte[] known, double nowMs) =>
        Tab.TakeOver(session, known, (long)nowMs);

    [JSExport]
    internal static byte[] Step(double nowMs, int queues, byte[] input) => Tab.Step(nowMs, queues, input);

    [JSExport]
    internal static void Sample(double nowMs, byte[] input) => Tab.Sample(nowMs, input);

    [JSExport]
    internal static void Receive(double nowMs, int queues) => Tab.Receive(nowMs, queues);

    /// <summary>Calls a reducer. Returns the request's number, or 0 if too many calls wait.</summary>
    [JSExport]
    internal static int Act(string reducer, byte[] arguments, int seat) =>
        Flushed((int)Core.Call(new ReducerCall(reducer, arguments), Tab.NowMs, Core.Seats.Find(seat)));

    [JSExport]
    internal static string AddSeat(string name, int number) => Flushed(Core.Seats.Add(name, number).Id.ToString());

    [JSExport]
    internal static void MoveSeat(int number, double nowMs, byte[] input)
    {
        Core.Seats.Find(number)?.Move(input, (long)nowMs);
        Tab.Platform.Flush();
    }

    [JSExport]
    internal static void LeaveSeat(int number) => Core.Seats.Find(number)?.Leave();

    /// <summary>Runs a query on the cached rows. Its arguments and its result are FlatBuffers.</summary>
    [JSExport]
    internal static byte[] Ask(string query, byte[] arguments) =>
        Core.World.FindQuery(query)?.Ask(Core.Cache.Db, arguments)
        ?? throw new ArgumentException($"{Core.World.Name} has no query {query}.", nameof(query));

    [JSExport]
    internal static bool RequestReplay(int seconds) => Flushed(Core.RequestReplay((uint)seconds));

    [JSExport]
    internal static double[] OpenReplay(byte[] file) => Tab.OpenReplay(file);

    [JSExport]
    internal static double[] ExtendReplay(byte[] file) => Tab.Replay!.Extend(file);

    [JSExport]
    internal static byte[] MoveReplay(double timeMs, bool isSeek, int ticksMax) =>
        Tab.Replay!.MoveTo(timeMs, isSeek, ticksMax);

    [JSExport]
    internal static void LookAt(double x, double y, double z) => Core.Player.LookAt(Position.At(x, y, z));

    /// <summary>An upper bound on the player's speed in its current state, in units per second.</summary>
    [JSExport]
    internal static double TopSpeed() =>
        Core.World.Motion!.Reach(Core.Player.Now) / 256.0 * Core.World.Motion.TickRateHz;

    [JSExport]
    internal static string Figures() => LinkMetrics.ToJson(Core);

    [JSExport]
    internal static bool Probe(int id) => Flushed(Tab.Network.Inspector.Probe((uint)id));

    [JSExport]
    internal static string NetworkStatus() => Tab.Network.Status();

    [JSExport]
    internal static byte[] Layouts() => Core.Cache.Layouts();

    [JSExport]
    internal static byte[] Ghosts(int rowsMax) => Tab.Network.Ghosts(rowsMax);

    [JSExport]
    internal static void StopInspecting() => Tab.StopInspecting();

    [JSExport]
    internal static int Charge(int frames, double passedMs, double busyMs, int fixedLevel)
    {
        Core.Budget.Fixed = fixedLevel < 0 ? null : (PredictionLevel)fixedLevel;
        Core.Budget.Charge(frames, passedMs, busyMs);
        return (int)Core.Budget.Level;
    }

    [JSExport]
    internal static string Trace() => Tab.Trace();

    [JSExport]
    internal static void Resimulate(int ticks) => Core.Rollback?.Resimulate(ticks);

    [JSExport]
    internal static bool Report(string id, string reason) =>
        PeerId.TryParse(id, out var peer) && Core.Report(peer, reason);

    [JSExport]
    internal static void LinkWithStrangers(bool isAgreed) => Core.LinkWithStrangers = isAgreed;

    [JSExport]
    internal static byte[] MeetingCode() => Core.MeetingCode();

    [JSExport]
    internal static bool Meet(byte[] code) => Core.Meet(code, Tab.NowMs);

    [JSExport]
    internal static bool Say(string text) => Flushed(Core.Say(text, Tab.NowMs));

    [JSExport]
    internal static void StartModules() => Tab.StartModules();

    [JSExport]
    internal static bool SendToModule(string module, byte[] message) =>
        Flushed(Core.Modules.SendToServer(module, message, Tab.NowMs));

    [JSExport]
    internal static byte[] RequestModule(string module, byte[] request) =>
        Flushed(Core.Modules.Request(module, request, Tab.NowMs));

    /// <summary>
    /// Notifies the peers and the server that the player is leaving. The page then closes the socket.
    /// </summary>
    [JSExport]
    internal static void Leave(double nowMs, bool mayReturn)
    {
        Core.Leave((long)nowMs, mayReturn);
        Tab.Platform.Flush();
    }

    private static Game CreateGame(string type, bool defersModules)
    {
        Modules.ResidentKernels.OpenInBrowser = Interop.Kernels.OpenResident;
        var rules = s_rules?.GetType(type[..type.IndexOf(',')]) ?? Type.GetType(type, throwOnError: true)!;
        var game = (Game)Activator.CreateInstance(rules, nonPublic: true)!;
        game.AreModulesDeferred = defersModules;
        return game;
    }

    /// <summary>Sends what a call has queued, without waiting for the next frame.</summary>
    private static T Flushed<T>(T result)
    {
        Tab.Platform.Flush();
        return result;
    }
}
