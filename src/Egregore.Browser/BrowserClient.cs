using System.Buffers.Binary;
using Egregore.Browser.Format;
using Egregore.Browser.Interop;
using Egregore.Client.Core;
using Egregore.Internal;
using Egregore.Protocol;
using Egregore.World;
using Egregore.World.Rollback;

namespace Egregore.Browser;

/// <summary>
/// Runs a game's client core in a browser, and turns its rows, players and events into records for the page.
/// </summary>
internal sealed class BrowserClient
{
    private readonly FrameRecords _records = new();
    private readonly PlayerFeed _players;
    private readonly RowFeed _rowFeed;
    private readonly string[] _tables;
    private readonly Game _game;
    private readonly BrowserModuleStore _store = new(new JsImports());
    private readonly string[] _modules;
    private StateTrace? _trace;
    private NetworkFeed? _network;

    public BrowserClient(
        Game game,
        WorldDefinition world,
        string name,
        ClientCoreOptions options,
        string[] tables,
        string[] modules,
        long nowMs
    )
    {
        _game = game;
        _modules = modules;
        _tables = tables;
        NowMs = nowMs;
        Core = new ClientCore(
            Crypto.PublicKey(),
            name,
            world,
            options,
            BinaryPrimitives.ReadUInt64LittleEndian(Crypto.Random(8)),
            Platform,
            nowMs
        );
        Platform.ClientCore = Core;
        Checkpoint.Reached?.Invoke();
        Core.Cache.Db.Meter.Clock = TimeProvider.System;
        _players = new PlayerFeed(Core, _records);
        // A meeting code can open a link before the server has answered.
        Rtc.Configure("", "", "", 0, game.HidesAddresses);
        Core.IceServersReceived += ice =>
            Rtc.Configure(string.Join('\n', ice.Urls), ice.TurnUsername, ice.TurnPassword, ice.StunPort, ice.RelayOnly);
        Core.ChatReceived += (peer, text) => _records.Add(RecordType.Said, new SenderHead { Id = peer }, text);
        Core.RefusedByServer += refusal => _records.AddText(RecordType.Refused, refusal.Text);
        Core.Seats.Refused += (seat, refusal) =>
            _records.Add(RecordType.SeatEnd, new SeatEndHead { Id = seat.Id, Code = refusal.Code }, refusal.Text);
        Core.Cache.Settled = OnSettled;
        Core.Cache.PredictionFailed = (reducer, exception) =>
            _records.AddText(RecordType.GameError, $"The prediction of {reducer} failed: {exception}");
        Core.Modules.MessageReceived += OnModuleMessage;
        Core.Modules.Emitted += (module, body) => AddModuleRecord(RecordType.ModuleEvent, module, body);
        Core.Modules.Failed += (module, exception) =>
            _records.AddText(RecordType.GameError, $"The module {module} failed: {exception}");
        Core.Modules.Saved += _store.Save;
        Core.Events.Received += OnEvent;
        Core.Events.Settled += (number, isConfirmed) =>
            _records.Add(RecordType.Settled, new PredictionHead { Number = number, IsConfirmed = isConfirmed }, "");
        Core.Rollback?.Replica.Differed = difference => _records.AddText(RecordType.GameError, $"{difference}");
        Core.Rollback?.Warned = warning => _records.Add(RecordType.Warning, (int)warning, 0);
        Core.Budget.Limited += problem => _records.AddText(RecordType.PredictionProblem, problem);
        Core.ReplayReceived += file => file.CopyTo(_records.Add(RecordType.Replay, 0, file.Length));
        _rowFeed = new RowFeed(Core.Cache, tables, _records);
    }

    public ClientCore Core { get; }

    public PagePlatform Platform { get; } = new();

    /// <summary>The page's clock in the latest frame.</summary>
    public long NowMs { get; private set; }

    /// <summary>The open replay, or null.</summary>
    public ReplayFeed? Replay { get; private set; }

    /// <summary>What the page's network overlay reads. The first use starts it.</summary>
    public NetworkFeed Network => _network ??= new NetworkFeed(Core, _tables);

    public void StopInspecting()
    {
        _network?.Inspector.Dispose();
        _network = null;
    }

    /// <summary>Continues the session of the page's thin client; see <see cref="ClientCore.TakeOver"/>.</summary>
    /// <exception cref="ArgumentException">The page is of another version. Nothing was sent.</exception>
    public void TakeOver(byte[] takeover, byte[] known, long nowMs)
    {
        if (Takeover.TryRead(takeover, out var session) is var error and not VerifyError.None)
            throw new ArgumentException($"The page's session is malformed: {error}.", nameof(takeover));
        NowMs = nowMs;
        _rowFeed.IsMuted = true;
        Core.TakeOver(session!, known, nowMs);
        _rowFeed.IsMuted = false;
        if (!Core.Cache.IsLoaded)
            throw new ArgumentException("The page's rows do not fit the game.", nameof(known));
        Platform.Flush();
    }

    /// <summary>Runs one frame, and returns the records of what has changed.</summary>
    public byte[] Step(double nowMs, int queues, ReadOnlySpan<byte> input)
    {
        Pump(nowMs, queues);
        Core.Tick(NowMs);
        var tick = Core.Player.Tick;
        Core.Player.Advance(nowMs, input);
        _trace?.OnSent((uint)tick, (uint)Core.Player.Tick, nowMs);
        Platform.Flush();
        AddClock(nowMs);
        AddStatus();
        _players.AddRecords(nowMs);
        return _records.Take();
    }

    /// <summary>Handles a change of input between two frames.</summary>
    public void Sample(double nowMs, ReadOnlySpan<byte> input)
    {
        NowMs = (long)nowMs;
        Core.Player.Sample(NowMs, input);
        Platform.Flush();
    }

    /// <summary>Handles messages between two frames. The next frame returns their records.</summary>
    public void Receive(double nowMs, int queues)
    {
        Pump(nowMs, queues);
        Platform.Flush();
    }

    /// <summary>Replaces the open replay, and returns the times of its start and its end.</summary>
    /// <exception cref="InvalidDataException">The file is damaged, or of another game or version.</exception>
    public double[] OpenReplay(byte[] bytes)
    {
        if (!Core.World.IsRollback)
            throw new InvalidDataException("Only a game with Netcode.Rollback has replays.");
        var file = new ReplayFile(bytes);
        // The rules may depend on the room in which the match was played.
        var game = (Game)Activator.CreateInstance(_game.GetType(), nonPublic: true)!;
        game.AreModulesDeferred = _game.AreModulesDeferred;
        var viewer = new ReplayViewer(WorldDefinition.Of(game, file.Options), file, Core.Self);
        Replay = new ReplayFeed(viewer, _tables);
        return [viewer.StartMs, viewer.EndMs];
    }

    /// <summary>Returns the <see cref="StateTrace"/> since the last call, as JSON. The first call starts it.</summary>
    public string Trace() => (_trace ??= new StateTrace()).Take();

    /// <summary>Starts the client parts of the game's modules. The page has loaded their assemblies.</summary>
    public void StartModules()
    {
        _game.AreModulesDeferred = false;
        Core.Modules.Start(_game);
        foreach (var module in Core.Modules.Names)
            _ = _store.RestoreAsync(Core, module, () => NowMs);
    }

    private void Pump(double nowMs, int queues)
    {
        NowMs = (long)nowMs;
        Platform.Pump(NowMs, queues);
        _trace?.Read(Core.Neighbours, nowMs);
    }

    private void OnModuleMessage(string module, ReadOnlyMemory<byte> body)
    {
        // A takeover repeats messages that the page has had already.
        if (!_rowFeed.IsMuted)
            AddModuleRecord(RecordType.ModuleMessage, module, body);
    }

    private void AddModuleRecord(RecordType type, string module, ReadOnlyMemory<byte> body)
    {
        if (Array.IndexOf(_modules, module) is >= 0 and var index)
            body.Span.CopyTo(_records.Add(type, index, body.Length));
    }

    private void AddClock(double nowMs)
    {
        Core.ServerClock.Advance(nowMs);
        var times = Core.ServerClock.Times;
        var head = new ClockHead
        {
            TimeMs = Core.ServerClock.TimeMs,
            SmoothTimeMs = times.SmoothMs,
            PlayersTimeMs = times.PlayersMs,
            DelayMs = times.DelayMs,
        };
        _records.Add(RecordType.Clock, head, "");
    }

    private void OnEvent(int index, object value, byte[] bytes)
    {
        if (Core.Events.Prediction is not 0 and var number)
            _records.Add(RecordType.Predicted, new PredictionHead { Number = number }, "");
        if (Core.Events.Timing is { AtMs: not 0 } timing)
        {
            var head = new EventTimeHead { AtMs = timing.AtMs, IsInterpolated = timing.IsInterpolated };
            _records.Add(RecordType.EventTime, head, "");
        }

        bytes.CopyTo(_records.Add(RecordType.Event, index, bytes.Length));
    }

    private void OnSettled(CallResult result)
    {
        var head = new ResultHead { Request = result.Request, Code = result.Code };
        if (result.Code == RefusalCode.None)
            _records.Add(RecordType.Result, head, result.Value.Span);
        else
            _records.Add(RecordType.Result, head, result.Text);
    }

    private void AddStatus()
    {
        var failure = Core.ConnectionState == ConnectionState.Refused ? Core.ServerRefusal : null;
        var head = new StatusHead
        {
            Code = failure?.Code ?? RefusalCode.None,
            IsReady = Core.IsReady,
            IsSilent = Core.IsServerSilent,
            RttMs = (float)Core.ServerRttMs,
        };
        _records.Add(RecordType.Status, head, failure?.Text ?? "");
    }
}
