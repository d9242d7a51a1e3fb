using System.Runtime.InteropServices;
using Egregore.Protocol;
using Egregore.Simulator.Checkers;
using Egregore.Testing;
using Egregore.World.Journal;
using Egregore.World.Rollback;

namespace Egregore.Simulator.Devices;

/// <summary>A player with the production client core.</summary>
internal sealed class HonestDevice(string name, EcdsaP256 key, Features features, DeviceContext context)
    : Device(name, key, context)
{
    public const int LeaderboardTop = 3;

    private Dictionary<uint, Ledger.Entry> _calls = [];
    private Replica? _replica;
    private int _tickCostMs;
    private bool _miscomputes;
    private bool _lacksKernels;

    /// <summary>Its newest client; null before its first join.</summary>
    public TestPlayer? Player { get; private set; }

    /// <summary>The release of the game that its newest client runs.</summary>
    public int Release { get; private set; }

    /// <summary>Null unless its newest client watches one.</summary>
    public Egregore.Client.Leaderboard? Leaderboard { get; private set; }

    public override bool IsIn => Player is { Client.HasEnded: false, Refusal: null };

    public bool IsPlaying => Player is { IsConnected: true, ClientCore.IsSpectator: false };

    public override bool IsSpectator => Player is { ClientCore.IsSpectator: true };

    public override string WorldName => Player?.Client.WorldName ?? "";

    public override TestNetwork Network
    {
        get;
        set
        {
            field = value;
            Player?.Network = value;
        }
    } = new();

    private TestPlayer Client => Player!;

    public override void Leave(bool mayReturn)
    {
        Tell(mayReturn ? "close the page" : "leave");
        if (mayReturn)
            Client.Drop();
        else
            Client.Leave();
    }

    public override void Cut(DeterministicRandom random)
    {
        var (player, ms) = (Client, random.Pick([50, 500, 2_000, 5_000]));
        Tell($"offline for {ms} ms");
        player.IsOffline = true;
        World.Clock.After(ms, () => player.IsOffline = false);
    }

    public override void Move(DeterministicRandom random)
    {
        if (IsSpectator)
            return;
        var (x, y) = (random.Pick([-127, 0, 0, 127, 127]), random.Pick([-127, 0, 0, 0, 127]));
        var seat = AnySeat(random);
        Tell($"move {x} {y}{(seat is null ? "" : $" with seat {seat.Number}")}");
        Hold(seat, x, y);
    }

    public override void AddSeat(int number)
    {
        if (IsSpectator || Client.ClientCore.Seats.Find(number) is not null)
            return;
        Tell($"add seat {number}");
        Client.ClientCore.Seats.Add("Seat", number);
    }

    public override void RemoveSeat(int number)
    {
        if (Client.ClientCore.Seats.Find(number) is not { } seat)
            return;
        Tell($"remove seat {number}");
        seat.Leave();
    }

    public override void Predict(PredictionLevel level)
    {
        Tell($"predict {level}");
        Client.Prediction.Fixed = level;
    }

    /// <summary>From 200 ms, its replica cannot keep up.</summary>
    public void SlowDown(int tickCostMs)
    {
        Tell($"a tick takes {tickCostMs} ms");
        _tickCostMs = tickCostMs;
    }

    /// <summary>From now on, its steps are wrong in their last bit, as with a bad compiler.</summary>
    public void Miscompute()
    {
        Tell("miscompute");
        _miscomputes = true;
        _replica?.Differed = null;
    }

    /// <summary>Its later clients cannot run the game's kernels.</summary>
    public void RemoveKernels()
    {
        Tell("remove the kernels");
        _lacksKernels = true;
    }

    public override void RequestReplay(uint seconds)
    {
        Tell($"request a replay of {seconds} s");
        Client.ClientCore.RequestReplay(seconds);
    }

    public override void LookAt(Position place)
    {
        if (!IsSpectator)
            return;
        Tell($"look at {place}");
        Client.LookAt(place);
    }

    public override void Consent(bool linksWithStrangers)
    {
        Tell($"link with strangers: {linksWithStrangers}");
        Client.LinkWithStrangers = linksWithStrangers;
    }

    public override void Say()
    {
        Tell("chat");
        Client.Say("hello");
    }

    public override void SendToRadio()
    {
        Tell("radio");
        Client.SendToModule(Radio.ModuleName, "hello"u8);
    }

    /// <summary>Opens the leaderboard, or closes it.</summary>
    public void ToggleLeaderboard()
    {
        if (IsSpectator)
            return;
        Tell(Leaderboard is null ? "open the leaderboard" : "close the leaderboard");
        Leaderboard?.Dispose();
        Leaderboard = Leaderboard is null ? Client.BeginLeaderboard("wallets.coins", LeaderboardTop) : null;
    }

    /// <summary>Interpolates the rows with smoothed fields, as for a frame, and returns the flares.</summary>
    public IReadOnlyList<Sparks.Flare> Draw()
    {
        if (Player is not null && features.Has(Features.ControlledRows))
            Player.Smoothed<Pawns.Hero, PeerId>();
        return Player is not null && features.Has(Features.FastRows) ? Player.Smoothed<Sparks.Flare, PeerId>() : [];
    }

    /// <summary>Starts a room from its save slot, and joins it, if that is possible.</summary>
    public void LoadSave()
    {
        try
        {
            if (Client.Saves.Count == 0)
                return;
            Tell("load the save");
            var room = Client.BeginLoad(slot: 0, out var loading);
            World.AdvanceUntil(() => loading.IsDone || !World.Server!.IsRunning(room));
            if (loading is not { IsDone: true, Error: null })
                return;
            Context.Log.Count("saves loaded");
            Join(room, isSpectator: false, new DeterministicRandom(0));
        }
        catch (JournalStoreException)
        {
            Tell("cannot load the save");
        }
    }

    /// <summary>Tells the ledger of the other players' calls that this client has seen.</summary>
    public void ReportObservations()
    {
        // Under rollback, rows may arrive before they are durable.
        if (Player is null || features.Has(Features.Rollback))
            return;
        var others = Player.Rows<Economy.Receipt>().Where(receipt => !IsOwn(receipt.Player));
        foreach (var token in others.Select(receipt => receipt.Token))
            Context.Ledger.Observe(token);
        foreach (var thanks in Player.Events<Economy.Thanks>())
            Context.Ledger.Observe(thanks.Token);
    }

    public bool IsOwn(PeerId player) => SecretChecker.IsSeatOf(Id, player);

    /// <summary>Gets a good line and a good processor, and stands still. A page of an old release reloads.</summary>
    public void Calm()
    {
        HasSettled = true;
        Network = new();
        _tickCostMs = 0;
        _miscomputes = false;
        Player?.IsOffline = false;
        if (Player?.ClientCore.ServerRefusal?.Code == RefusalCode.VersionMismatch)
            Join(Room, IsSpectator, new DeterministicRandom(0));
        if (!IsIn || IsSpectator || !features.Has(Features.Motion))
            return;
        Client.Stop();
        foreach (var seat in Client.ClientCore.Seats.Joined)
            Hold(seat, 0, 0);
    }

    /// <summary>Makes a call that no rule rejects.</summary>
    public void Probe()
    {
        var token = Context.Ledger.NewToken();
        var call = Economy.Calls.Sign(token);
        Tell($"probe #{token}");
        Send(call, Context.Ledger.AddProbe(token, Room, $"{Name}: probe #{token}", () => IsIn), seat: null);
    }

    protected override void Connect(bool isSpectator, DeterministicRandom random)
    {
        ReportObservations();
        Player?.Drop();
        var player = Player = World.Add(Names.Draw(random), Room, Network, Key, entry: new(isSpectator));
        var calls = _calls = [];
        Leaderboard = null;
        var core = player.ClientCore;
        if (core.Rollback is not null)
            Processor.Install(World, player, () => _tickCostMs);
        InstallDefects(player);
        player.Client.Arriving = (from, message) => Context.Wiretap.Hear(this, from, message);
        core.Cache.Settled += result =>
        {
            if (calls.Remove(result.Request, out var entry))
                Context.Ledger.Settle(entry, result.Code, result.Text);
        };
        core.Cache.PredictionFailed += (_, exception) => Context.Log.Fail(Failure.Of(exception));
        // A replay may still be on its way when the next release starts.
        var game = World.NewGame();
        Release = ((MatrixGame)game).Release;
        core.ReplayReceived += file => Context.Log.Fail(ReplayChecker.CheckMatch(game, file, Context.Log));
    }

    protected override void Send(ReducerCall call, Ledger.Entry entry, DeterministicRandom random) =>
        Send(call, entry, AnySeat(random));

    private void InstallDefects(TestPlayer player)
    {
        var core = player.ClientCore;
        _replica = core.Rollback?.Replica;
        _replica?.Stepped += (_, state, _) => Spoil(state);
        core.Player.Seat.Stepped += _ => Spoil(core.Player.Seat.Now);
        if (_miscomputes)
            _replica?.Differed = null;
        player.Prediction.Limited += _ =>
            Context.Log.Count(core.Session == 0 ? "clients without kernels" : "clients limited by desyncs");
        foreach (var path in core.World.ClientKernels.Keys.Where(_ => _lacksKernels))
            core.KernelUnavailable(path, "The script has removed it.");

        void Spoil(byte[] state)
        {
            if (_miscomputes)
                state[0]++;
        }
    }

    private void Send(ReducerCall call, Ledger.Entry entry, Egregore.Client.LocalSeat? seat)
    {
        _calls[Client.ClientCore.Call(call, Client.Client.NowMs, seat)] = entry;
        Client.Client.Flush();
    }

    private Egregore.Client.LocalSeat? AnySeat(DeterministicRandom random) =>
        Client.ClientCore.Seats.Joined is { Count: > 0 } seats && random.Chance(1, 2) ? random.Pick(seats) : null;

    private void Hold(Egregore.Client.LocalSeat? seat, int x, int y)
    {
        var destination = Position.At(Client.Position.X + (x / 4.0), Client.Position.Y + (y / 4.0));
        var input = features.Has(Features.ClickToMove)
            ? BytesOf(x == 0 && y == 0 ? default : ClickToMoveInput.To(destination))
            : BytesOf(new TopDownInput((sbyte)x, (sbyte)y));
        if (seat is null)
            Client.Move(input);
        else
            seat.Move(input, Client.Client.NowMs);
    }

    private static byte[] BytesOf<TInput>(TInput input)
        where TInput : unmanaged => [.. MemoryMarshal.AsBytes([input])];
}
