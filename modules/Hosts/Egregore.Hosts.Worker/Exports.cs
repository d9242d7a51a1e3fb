using System.Globalization;
using System.Runtime.InteropServices.JavaScript;
using System.Runtime.Versioning;
using Egregore.Server;
using Egregore.World;
using Microsoft.Extensions.Logging;

[assembly: SupportedOSPlatform("browser")]

namespace Egregore.Hosts.Worker;

/// <summary>
/// The functions that modules/Hosts/web/program.ts calls. It numbers the servers and their pipes. Most of them pass
/// a call on to a <see cref="DeviceServer"/>, which documents it.
/// </summary>
internal static partial class Exports
{
    private static readonly Dictionary<int, DeviceServer> Servers = [];
    private static readonly Dictionary<int, DevicePipe> Pipes = [];
    private static readonly Dictionary<string, byte[]> Files = [];
    private static Type? s_game;
    private static ulong s_seed;

    /// <summary>The first call.</summary>
    /// <param name="type">The assembly-qualified name of the game's class.</param>
    /// <param name="seed">The world's seed, as decimal text.</param>
    [JSExport]
    internal static void Load(string type, string seed)
    {
        Role.IsHostProgram = true;
        Kernels.Install();
        s_game = Type.GetType(type, throwOnError: true);
        s_seed = ulong.Parse(seed, CultureInfo.InvariantCulture);
    }

    /// <summary>Adds a file for the next <see cref="Start"/>.</summary>
    [JSExport]
    internal static void AddFile(string key, byte[] bytes) => Files[key] = bytes;

    [JSExport]
    internal static void Start(
        int server,
        string room,
        string owner,
        double timeMs,
        byte[] randomSeed,
        bool isNew,
        byte[]? save
    )
    {
        var setup = new DeviceSetup(
            NewGame,
            room,
            PlayerOf(owner),
            Files,
            (long)timeMs,
            randomSeed,
            OpenKey,
            OnCommit,
            OnFailed
        )
        {
            Options = new AuthorityOptions { Seed = s_seed },
            IsNew = isNew,
            Save = save,
            OnPlayers = static players => Imports.Players([.. players.Select(player => player.ToString())]),
            Log = new TextLog(OnLog),
        };
        Servers[server] = new DeviceServer(setup);
        Files.Clear();
    }

    [JSExport]
    internal static void Connect(int server, int pipe, string player) =>
        Pipes[pipe] = Servers[server].Connect(PlayerOf(player), new Listener(pipe));

    [JSExport]
    internal static void Send(int pipe, byte[] bytes, bool isDatagram) => Pipes[pipe].Send(bytes, isDatagram);

    /// <summary>It is also called for a pipe that the server has closed, to free it.</summary>
    [JSExport]
    internal static void Close(int pipe)
    {
        Pipes[pipe].Close();
        Pipes.Remove(pipe);
    }

    [JSExport]
    internal static void Stored(int server, double number) => Servers[server].Stored((long)number);

    [JSExport]
    internal static int Run(int server, double nowMs, bool isPaused) => Servers[server].Run(nowMs, isPaused);

    [JSExport]
    internal static void Stop(int server)
    {
        Servers[server].Stop();
        Servers.Remove(server);
    }

    [JSExport]
    internal static void WarmUp() => DeviceWarmUp.Run(NewGame, s_seed, OpenKey);

    private static Game NewGame() => (Game)Activator.CreateInstance(s_game!, nonPublic: true)!;

    private static ScriptKey OpenKey(byte[] scalar) => new(scalar);

    private static PeerId PlayerOf(string id) =>
        PeerId.TryParse(id, out var player) ? player : throw new ArgumentException($"{id} is not a player's id.");

    private static void OnCommit(Commit commit)
    {
        foreach (var (key, bytes) in commit.Writes)
            Imports.Write(key, bytes);
        Imports.Commit(commit.Number, commit.TimeMs);
    }

    private static void OnLog(LogLevel level, string text)
    {
        var method = level switch
        {
            >= LogLevel.Error => "error",
            LogLevel.Warning => "warn",
            _ => "info",
        };
        Imports.Log(method, text);
    }

    private static void OnFailed(Exception exception)
    {
        var code = exception switch
        {
            InvalidDataException => "bad-save",
            ReducerRejectedException => "rejected",
            _ => "room-unavailable",
        };
        Imports.Failed(code, exception.Message, exception.ToString());
    }

    private sealed class Listener(int pipe) : IPipeListener
    {
        public void Message(ReadOnlySpan<byte> bytes, bool isDatagram) =>
            Imports.Message(pipe, bytes.ToArray(), isDatagram);

        public void Closed() => Imports.Closed(pipe);
    }
}
