using System.Buffers.Binary;
using Egregore.Browser;
using Egregore.Browser.Interop;
using Egregore.Peer;
using Egregore.Tab.Format;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Rollback;

namespace Egregore.Tab;

/// <summary>
/// Any game in a tab: input becomes movement by the game's own rule, and what the client core knows becomes records for
/// the page.
/// </summary>
internal sealed class GameTab
{
    private readonly TabHost _host;
    private readonly ClientCore _core;
    private readonly FrameRecords _records = new();
    private readonly OwnMotion _own;
    private readonly PlayerFeed _players;
    private readonly RowFeed _rowFeed;
    private readonly RelevantRows _rows;
    private readonly string[] _tables;
    private readonly Game _game;
    private readonly string[] _modules;
    private readonly ServerClock _clock;
    private StateTrace? _trace;
    private ReplayFeed? _replay;
    private long _nowMs;

    public GameTab(
        Game game,
        ulong seed,
        string name,
        ClientCoreOptions options,
        string room,
        string[] tables,
        string[] modules,
        long nowMs
    )
    {
        _game = game;
        (_modules, _tables) = (modules, tables);
        var world = WorldDefinition.Of(game, new WorldOptions { Seed = seed, Room = room });
        _nowMs = nowMs;
        _host = new TabHost();
        _core = new ClientCore(
            Crypto.PublicKey(),
            name,
            world,
            options,
            BinaryPrimitives.ReadUInt64LittleEndian(Crypto.Random(8)),
            _host,
            nowMs
        );
        _host.ClientCore = _core;
        _core.Cache.Db.Meter.Clock = TimeProvider.System;
        _own = _core.Player;
        Links = new LinkMetrics(_core);
        _players = new PlayerFeed(_core, Links, _records);
        // A meeting code can open a link before any server has spoken.
        Rtc.Configure("", "", "", 0, game.HidesAddresses);
        _core.IceServersTold += ice =>
            Rtc.Configure(string.Join('\n', ice.Urls), ice.TurnUsername, ice.TurnPassword, ice.StunPort, ice.RelayOnly);
        _core.Heard += (peer, text) => _records.Add(RecordType.Said, new SenderHead { Id = peer }, text);
        _core.BroadcastHeard += (peer, text) => _records.Add(RecordType.Broadcast, new SenderHead { Id = peer }, text);
        _core.SharedChanged += OnShared;
        _core.RefusedByTruth += refusal => _records.AddText(RecordType.Refused, refusal.Text);
        _core.Cache.Settled = OnSettled;
        _core.Cache.PredictionFailed = (reducer, exception) =>
            _records.AddText(RecordType.GameError, $"The prediction of {reducer} failed: {exception}");
        _core.Modules.MessageReceived += (module, body) => Pass(RecordType.ModuleMessage, module, body);
        _core.Modules.Emitted += (module, body) => Pass(RecordType.ModuleEvent, module, body);
        _core.Modules.Failed += (module, exception) =>
            _records.AddText(RecordType.GameError, $"The module {module} failed: {exception}");
        _core.Modules.Saved += (module, state) => _ = Store.SaveAsync(KeyOf(module), state.ToArray());
        _core.Events.Received += OnEvent;
        _core.Events.Settled += (number, isConfirmed) =>
            _records.Add(RecordType.Settled, new PredictionHead { Number = number, IsConfirmed = isConfirmed }, "");
        _core.Rollback?.Replica.Differed = difference => _records.AddText(RecordType.GameError, $"{difference}");
        _clock = new ServerClock(_core, game.SmoothDelayMs);
        _core.ReplayReceived += file => file.CopyTo(_records.Add(RecordType.Replay, 0, file.Length));
        _rowFeed = new RowFeed(_core.Cache, tables, _records);
        _rows = new RelevantRows(_core, _rowFeed.Tables);
    }

    /// <summary>An upper bound of the player's speed in its current state, in units a second.</summary>
    public double TopSpeed => _core.World.Motion!.Reach(_own.Now) / 256.0 * _core.World.Motion.TickRateHz;

    /// <summary>How players are reached.</summary>
    public LinkMetrics Links { get; }

    /// <summary>How far rows are watched, in cells around the player's own.</summary>
    public int View { get; set; } = RelevantRows.RadiusDefault;

    /// <summary>Continues the session of the page's thin client; see <see cref="ClientCore.TakeOver"/>.</summary>
    /// <exception cref="ArgumentException">The page is of another version. Nothing was sent.</exception>
    public void TakeOver(byte[] takeover, byte[] known, long nowMs)
    {
        if (Takeover.TryRead(takeover, out var session) is var error and not VerifyError.None)
            throw new ArgumentException($"The page's session is malformed: {error}.", nameof(takeover));
        _nowMs = nowMs;
        _rows.Follow(Position.FromRaw(session!.AreaX, session.AreaY, session.AreaZ), session.AreaCells);
        _rowFeed.IsMuted = true;
        _core.TakeOver(session, known, nowMs);
        _rowFeed.IsMuted = false;
        _rows.CancelSimulated();
        // The keyframe of a rollback room is still on its way.
        if (!_rows.AreHere && _core.Rollback is null)
            throw new ArgumentException("The page's rows do not fit the game.", nameof(known));
        _host.Flush();
    }

    /// <summary>One frame: takes what came, runs the ticks that are due, and tells what changed.</summary>
    public byte[] Step(double nowMs, int queues, ReadOnlySpan<byte> input)
    {
        Take(nowMs, queues);
        _core.Tick(_nowMs);
        var tick = _own.Tick;
        _own.Advance(nowMs, input);
        _trace?.Left((uint)tick, (uint)_own.Tick, nowMs);
        if (_own.HasBegun)
            _rows.Follow(_own.Position, View);
        _host.Flush();
        TellClock(nowMs);
        TellStatus();
        _players.Tell(nowMs);
        return _records.Take();
    }

    /// <summary>Between two frames: takes what has come and answers it; the next frame tells the page.</summary>
    public void Receive(double nowMs, int queues)
    {
        Take(nowMs, queues);
        _host.Flush();
    }

    /// <summary>Calls a reducer; gives the request's number, or 0: too many wait.</summary>
    public uint Act(string reducer, byte[] arguments)
    {
        var request = _core.Act(new ReducerCall(reducer, arguments), _nowMs);
        _host.Flush();
        return request;
    }

    /// <summary>Answers a query from the rows that are here.</summary>
    /// <exception cref="ArgumentException">The game has no such query, or it takes other arguments.</exception>
    public byte[] Ask(string query, byte[] arguments) =>
        (
            _core.World.FindQuery(query)
            ?? throw new ArgumentException($"{_core.World.Name} has no query {query}.", nameof(query))
        ).Ask(_core.Cache.Db, arguments);

    /// <summary>See <see cref="ClientCore.RequestReplay"/>.</summary>
    public bool RequestReplay(uint seconds)
    {
        var isSent = _core.RequestReplay(seconds);
        _host.Flush();
        return isSent;
    }

    /// <summary>Replaces the open replay, and returns the times of its start and its end.</summary>
    /// <exception cref="InvalidDataException">The file is damaged, or of another game or version.</exception>
    public double[] OpenReplay(byte[] bytes)
    {
        if (!_core.World.IsRollback)
            throw new InvalidDataException("Only a game with Netcode.Rollback has replays.");
        var file = new ReplayFile(bytes);
        // The rules may depend on the room in which the match was played.
        var game = (Game)Activator.CreateInstance(_game.GetType(), nonPublic: true)!;
        game.AreModulesDeferred = _game.AreModulesDeferred;
        var viewer = new ReplayViewer(WorldDefinition.Of(game, file.Options), file, _core.Self);
        _replay = new ReplayFeed(viewer, _tables);
        return [viewer.StartMs, viewer.EndMs];
    }

    /// <inheritdoc cref="ReplayFeed.Extend"/>
    public double[] ExtendReplay(byte[] file) => _replay!.Extend(file);

    /// <inheritdoc cref="ReplayViewer.MoveTo"/>
    public byte[] MoveReplay(double timeMs, bool isSeek) => _replay!.MoveTo(timeMs, isSeek);

    /// <summary>See <see cref="OwnMotion.LookAt"/>.</summary>
    public void LookAt(Position position) => _own.LookAt(position);

    /// <inheritdoc cref="RollbackClient.Resimulate"/>
    public void Resimulate(int ticks) => _core.Rollback?.Resimulate(ticks);

    /// <summary>JSON of when states left and came since the last call.</summary>
    public string Trace() => (_trace ??= new StateTrace()).Take();

    /// <summary>
    /// Reports a player; false: there is no server, the player is not near, or the reason does not fit.
    /// </summary>
    public bool Report(string id, string reason) => PeerId.TryParse(id, out var peer) && _core.Report(peer, reason);

    /// <summary>See <see cref="ClientCore.MeetingCode"/>.</summary>
    public byte[] MeetingCode() => _core.MeetingCode();

    /// <summary>See <see cref="ClientCore.Meet"/>.</summary>
    public bool Meet(byte[] code) => _core.Meet(code, _nowMs);

    /// <summary>Says something to all players; the next frame tells the own page as well.</summary>
    public bool Say(string text)
    {
        var isSaid = _core.Say(text, _nowMs);
        _host.Flush();
        return isSaid;
    }

    /// <summary>Tells all other pages something; false: too long or too much.</summary>
    public bool Broadcast(string text)
    {
        var isSent = _core.Broadcast(text, _nowMs);
        _host.Flush();
        return isSent;
    }

    /// <summary>Sets a value of the map that all pages share; null removes it. False: too long or too much.</summary>
    public bool Share(string key, string? value)
    {
        var isShared = _core.Share(key, value, _nowMs);
        _host.Flush();
        return isShared;
    }

    /// <summary>Starts the client parts of the game's modules. The page has loaded their assemblies.</summary>
    public void StartModules()
    {
        _game.AreModulesDeferred = false;
        _core.Modules.Start(_game);
        foreach (var module in _core.Modules.Names)
            _ = RestoreAsync(module);
    }

    /// <summary>See <see cref="ClientModules.SendToServer"/>.</summary>
    public bool SendToModule(string module, byte[] message)
    {
        var isSent = _core.Modules.SendToServer(module, message, _nowMs);
        _host.Flush();
        return isSent;
    }

    /// <summary>See <see cref="ClientModules.Request"/>.</summary>
    public byte[] RequestModule(string module, byte[] request)
    {
        var answer = _core.Modules.Request(module, request, _nowMs);
        _host.Flush();
        return answer;
    }

    private async Task RestoreAsync(string module)
    {
        if (await Store.LoadAsync(KeyOf(module)) > 0)
            _core.Modules.Restore(module, Store.Take(KeyOf(module)), _nowMs);
    }

    private static string KeyOf(string module) => "part/" + module;

    /// <summary>The page goes.</summary>
    public void Leave(long nowMs, bool mayReturn) => _host.Leave(nowMs, mayReturn);

    private void Take(double nowMs, int queues)
    {
        _nowMs = (long)nowMs;
        _host.Pump(_nowMs, queues);
        _trace?.Read(_core.Neighbours, nowMs);
    }

    private void Pass(RecordType type, string module, ReadOnlyMemory<byte> body)
    {
        if (Array.IndexOf(_modules, module) is >= 0 and var index)
            body.Span.CopyTo(_records.Add(type, index, body.Length));
    }

    private void TellClock(double nowMs)
    {
        _clock.Advance(nowMs);
        var head = new ClockHead
        {
            TimeMs = _clock.TimeMs,
            SmoothTimeMs = _clock.SmoothTimeMs,
            DelayMs = _clock.DelayMs,
        };
        _records.Add(RecordType.Clock, head, "");
    }

    private void OnEvent(int index, object value, byte[] bytes)
    {
        if (_core.Events.Prediction is not 0 and var number)
            _records.Add(RecordType.Predicted, new PredictionHead { Number = number }, "");
        bytes.CopyTo(_records.Add(RecordType.Event, index, bytes.Length));
    }

    private void OnSettled(ActionResult result)
    {
        var head = new ResultHead { Request = result.Request, Code = result.Code };
        if (result.Code == RefusalCode.None)
            _records.Add(RecordType.Result, head, result.Value.Span);
        else
            _records.Add(RecordType.Result, head, result.Text);
    }

    private void OnShared(string key)
    {
        var value = _core.Shared(key);
        _records.Add(
            RecordType.Shared,
            new SharedHead { KeyLength = key.Length, IsRemoved = value is null },
            key + value
        );
    }

    private void TellStatus()
    {
        var failure = _core.TruthState == TruthState.Refused ? _core.TruthRefusal : null;
        var head = new StatusHead
        {
            Code = failure?.Code ?? RefusalCode.None,
            IsReady = _own.HasBegun && _rows.AreHere,
            IsSilent = _core.IsTruthSilent,
            RttMs = (float)_core.TruthRttMs,
        };
        _records.Add(RecordType.Status, head, failure?.Text ?? "");
    }
}
