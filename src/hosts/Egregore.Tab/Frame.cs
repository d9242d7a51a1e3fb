using System.Runtime.InteropServices.JavaScript;
using Egregore.Peer;

namespace Egregore.Tab;

/// <summary>web/src/runtime/frame.ts: the one crossing a frame, and the rare ones beside it.</summary>
internal static partial class Frame
{
    private static GameTab? s_tab;

    /// <summary>Creates the game and its client core.</summary>
    /// <param name="type">The assembly-qualified name of the game's class. The page has loaded the assembly.</param>
    /// <param name="seed">The world's seed, as decimal text.</param>
    /// <param name="name">The player's name.</param>
    /// <param name="room">The room's name; empty for the main world.</param>
    /// <param name="tables">Names of the tables that the page wants; records name a table by its place here.</param>
    /// <param name="modules">Names of the game's modules; records name a module by its index here.</param>
    /// <param name="defersModules">Whether the modules' assemblies are loaded later.</param>
    /// <param name="isSpectator">Whether to watch.</param>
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
        var game = (Game)Activator.CreateInstance(Type.GetType(type, throwOnError: true)!, nonPublic: true)!;
        game.AreModulesDeferred = defersModules;
        var options = new ClientCoreOptions { IsSpectator = isSpectator, RoomOptions = roomOptions };
        s_tab = new GameTab(game, ulong.Parse(seed), name, options, room, tables, modules, (long)nowMs);
    }

    /// <summary>See <see cref="GameTab.TakeOver"/>.</summary>
    [JSExport]
    internal static void TakeOver(byte[] session, byte[] known, double nowMs) =>
        Tab.TakeOver(session, known, (long)nowMs);

    [JSExport]
    internal static byte[] Step(double nowMs, int queues, byte[] input) => Tab.Step(nowMs, queues, input);

    [JSExport]
    internal static void Receive(double nowMs, int queues) => Tab.Receive(nowMs, queues);

    /// <summary>Calls a reducer; gives the request's number, which its result names, or 0: too many wait.</summary>
    [JSExport]
    internal static int Act(string reducer, byte[] arguments) => (int)Tab.Act(reducer, arguments);

    /// <summary>Answers a query; both are FlatBuffers.</summary>
    [JSExport]
    internal static byte[] Ask(string query, byte[] arguments) => Tab.Ask(query, arguments);

    [JSExport]
    internal static bool RequestReplay(int seconds) => Tab.RequestReplay((uint)seconds);

    [JSExport]
    internal static double[] OpenReplay(byte[] file) => Tab.OpenReplay(file);

    [JSExport]
    internal static double[] ExtendReplay(byte[] file) => Tab.ExtendReplay(file);

    [JSExport]
    internal static byte[] MoveReplay(double timeMs, bool isSeek) => Tab.MoveReplay(timeMs, isSeek);

    /// <summary>How far rows are watched, in cells around the player's own.</summary>
    [JSExport]
    internal static void View(int cells) => Tab.View = cells;

    /// <summary>Moves a spectator's camera to a position in units.</summary>
    [JSExport]
    internal static void LookAt(double x, double y, double z) => Tab.LookAt(Position.At(x, y, z));

    [JSExport]
    internal static double TopSpeed() => Tab.TopSpeed;

    /// <summary>See <see cref="LinkMetrics.ToJson"/>.</summary>
    [JSExport]
    internal static string Figures() => Tab.Links.ToJson();

    /// <summary>JSON of <see cref="StateTrace"/>; the first call turns it on.</summary>
    [JSExport]
    internal static string Trace() => Tab.Trace();

    [JSExport]
    internal static void Resimulate(int ticks) => Tab.Resimulate(ticks);

    /// <summary>See <see cref="GameTab.Report"/>.</summary>
    [JSExport]
    internal static bool Report(string id, string reason) => Tab.Report(id, reason);

    [JSExport]
    internal static byte[] MeetingCode() => Tab.MeetingCode();

    [JSExport]
    internal static bool Meet(byte[] code) => Tab.Meet(code);

    /// <summary>Says something to all players; false: too long or too much.</summary>
    [JSExport]
    internal static bool Say(string text) => Tab.Say(text);

    /// <summary>Tells all other pages something; false: too long or too much.</summary>
    [JSExport]
    internal static bool Broadcast(string text) => Tab.Broadcast(text);

    /// <summary>Sets a value of the shared map; null removes it. False: too long or too much.</summary>
    [JSExport]
    internal static bool Share(string key, string? value) => Tab.Share(key, value);

    [JSExport]
    internal static void StartModules() => Tab.StartModules();

    [JSExport]
    internal static bool SendToModule(string module, byte[] message) => Tab.SendToModule(module, message);

    [JSExport]
    internal static byte[] RequestModule(string module, byte[] request) => Tab.RequestModule(module, request);

    [JSExport]
    internal static void Leave(double nowMs, bool mayReturn) => Tab.Leave((long)nowMs, mayReturn);

    private static GameTab Tab => s_tab ?? throw new InvalidOperationException("start comes first");
}
