using System.Text.Json;
using System.Text.Json.Serialization;
using Egregore.Protocol;
using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Telemetry;

namespace Egregore.Server.Core;

/// <summary>The world parts of a game's modules. They are called in the order of the game's list.</summary>
internal sealed class ModuleSet(Database db, SessionSender sender, WorldLog log)
{
    private readonly List<GuardedModule> _modules = [];

    public bool AreIdle => _modules.TrueForAll(static module => module.IsIdle);

    // Not a field, so that the trimmer removes JSON from a browser's server.
    private static JsonSerializerOptions ReportJson =>
        field ??= new(JsonSerializerDefaults.Web)
        {
            DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
            NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
        };

    /// <summary>Creates the modules' world parts.</summary>
    /// <param name="modules">The game's.</param>
    /// <param name="hostOf">Creates what a module sees of its world.</param>
    public void Start(IEnumerable<Module> modules, Func<GuardedModule, Modules.IWorldModuleContext> hostOf)
    {
        foreach (var module in modules)
        {
            var guarded = new GuardedModule(module.Name, db, log);
            if (guarded.TryStart(module, hostOf(guarded)))
                _modules.Add(guarded);
        }
    }

    public void Poll(long nowMs) => CallAll(nameof(Poll), nowMs, static (part, nowMs) => part.Poll(nowMs));

    public void Tick(long nowMs) => CallAll(nameof(Tick), nowMs, static (part, nowMs) => part.Tick(nowMs));

    public void BeforeCommit(long nowMs) =>
        CallAll(nameof(BeforeCommit), nowMs, static (part, nowMs) => part.BeforeCommit(nowMs));

    public void PlayerJoined(PeerId player) =>
        CallAll(nameof(PlayerJoined), player, static (part, player) => part.PlayerJoined(player));

    /// <summary>Passes a client's message to the module that it names.</summary>
    public void Receive(Session session, ReadOnlySpan<byte> payload, long nowMs)
    {
        if (ModuleMessageView.TryRead(payload, out var message) != VerifyError.None)
            return;
        if (Find(message.NameUtf8) is not { } module)
        {
            ServerMeter.Refused(RefusalCode.UnknownTarget);
            var text = "the server has no module of that name";
            var refusal = new Refusal { Code = RefusalCode.UnknownTarget, Text = text };
            sender.Send(session, Kind.Refusal, refusal.ToArray());
        }
        else if (!module.TryReceive(session.Peer, message.Body, nowMs))
        {
            var text = $"module {module.Name} failed";
            session.Connection?.Refuse(RefusalCode.Internal, text, CloseStatus.InternalError);
        }
    }

    public void ReceiveFromZone(ReadOnlySpan<byte> payload, long nowMs)
    {
        if (ModuleMessageView.TryRead(payload, out var message) != VerifyError.None)
            return;
        Find(message.NameUtf8)
            ?.Guard(nameof(ReceiveFromZone), message.Body.ToArray(), (part, body) => part.ReceiveFromZone(body, nowMs));
    }

    public void PlayerLeft(PeerId player) =>
        CallAll(nameof(PlayerLeft), player, static (part, player) => part.PlayerLeft(player));

    public void Stop() => CallAll(nameof(Stop), 0, static (part, _) => part.Stop());

    private GuardedModule? Find(ReadOnlySpan<byte> nameUtf8)
    {
        foreach (var module in _modules)
        {
            if (nameUtf8.SequenceEqual(module.NameUtf8))
                return module;
        }

        return null;
    }

    /// <summary>Console reports by name. If a module has two, the host's is <c>NAME-server</c>.</summary>
    public Dictionary<string, JsonElement> Reports(IReadOnlyList<HostReport> ofHost, int players, long nowMs)
    {
        var reports = new Dictionary<string, JsonElement>();
        foreach (var module in _modules)
            Add(module.Name, () => module.Report(nowMs));
        foreach (var (name, report) in ofHost)
            Add(reports.ContainsKey(name) ? name + "-server" : name, () => report(players, nowMs));
        return reports;

        // Serialized on the loop: a report may refer to its module's state, and must not break the other reports.
        void Add(string name, Func<object?> create)
        {
            try
            {
                if (create() is { } report)
                    reports[name] = JsonSerializer.SerializeToElement(report, ReportJson);
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                log.ModuleFailed(name, "Report", e);
            }
        }
    }

    private void CallAll<T>(string member, T argument, Action<Modules.WorldModule, T> call)
    {
        foreach (var module in _modules)
            module.Guard(member, argument, call);
    }
}
