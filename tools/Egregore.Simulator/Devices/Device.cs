using Egregore.Protocol;
using Egregore.Simulator.Checkers;
using Egregore.Testing;

namespace Egregore.Simulator.Devices;

/// <summary>What all devices of a run share.</summary>
internal sealed record DeviceContext(TestWorld World, Ledger Ledger, Wiretap Wiretap, RunLog Log);

/// <summary>A key, and the client that uses it. Only <see cref="Join"/> works unless it <see cref="IsIn"/>.</summary>
internal abstract class Device(string name, EcdsaP256 key, DeviceContext context)
{
    public string Name => name;

    public EcdsaP256 Key => key;

    public PeerId Id => key.Peer;

    /// <summary>The room that it has joined last; empty for the main world and its zones.</summary>
    public string Room { get; private set; } = "";

    /// <summary>Whether it has a client that is connected, or will try again.</summary>
    public abstract bool IsIn { get; }

    /// <summary>Whether its newest client has asked to watch.</summary>
    public abstract bool IsSpectator { get; }

    /// <summary>The room or zone that its client connects to.</summary>
    public abstract string WorldName { get; }

    protected DeviceContext Context => context;

    protected TestWorld World => context.World;

    /// <summary>Starts a new client. An earlier one ends as in a reload.</summary>
    public void Join(string room, bool isSpectator, DeterministicRandom random)
    {
        Tell($"{(isSpectator ? "watch" : "join")} '{room}'");
        Room = room;
        Connect(isSpectator, random);
    }

    /// <summary>Searches for a match, and joins it as soon as it has a seat. Sometimes it never shows up.</summary>
    public void Search(DeterministicRandom random, MatchParty? party = null, int seats = 1)
    {
        const int PollMs = 100;
        Tell($"search with {seats} seats{(party is null ? "" : $" in {party}")}");
        var search = new TestSearch(World, Name, Key, options: null, party, seats) { IsNoShow = true };
        var giveUpMs = World.NowMs + 8_000;
        var showsUp = random.Chance(7, 8);
        World.Clock.After(PollMs, Poll);

        void Poll()
        {
            if (search.Room is { } room && showsUp && !HasSettled)
            {
                context.Log.Count("matches joined");
                Join(room, isSpectator: false, random);
            }
            else if (search.IsDone || World.NowMs > giveUpMs || HasSettled)
            {
                search.Cancel();
            }
            else
            {
                World.Clock.After(PollMs, Poll);
            }
        }
    }

    /// <param name="mayReturn">Whether it only closes its page, so that its grace period begins.</param>
    public abstract void Leave(bool mayReturn);

    /// <summary>Loses its connection without a word.</summary>
    public abstract void Cut(DeterministicRandom random);

    public void ChangeLine(DeterministicRandom random)
    {
        var network = new TestNetwork
        {
            LatencyMs = random.Pick([1, 10, 20, 40, 80, 150]),
            JitterMs = random.Pick([0, 0, 10, 60]),
            Loss = random.Pick([0, 0, 0.02, 0.15]),
            DownKilobitsPerSecond = random.Pick([0, 0, 0, 256]),
            Datagrams = random.Chance(4, 5),
            DirectLinks = random.Chance(4, 5),
        };
        Tell($"line of {network.LatencyMs} ms, loss {network.Loss}, datagrams {network.Datagrams}");
        Network = network;
    }

    public abstract void Move(DeterministicRandom random);

    /// <param name="token">The call's first argument.</param>
    /// <param name="call">The call.</param>
    /// <param name="arguments">Its other arguments, for the story.</param>
    /// <param name="random">Chooses the seat.</param>
    public void Call(long token, ReducerCall call, string arguments, DeterministicRandom random)
    {
        var text = $"{call.Reducer} #{token} ({arguments})";
        Tell(text);
        Send(call, context.Ledger.Add(token, call.Reducer, Room, $"{Name}: {text}"), random);
    }

    public abstract void AddSeat(int number);

    public abstract void RemoveSeat(int number);

    public abstract void Predict(PredictionLevel level);

    public abstract void RequestReplay(uint seconds);

    public abstract void LookAt(Position place);

    public abstract void Consent(bool linksWithStrangers);

    public abstract void Say();

    public abstract void SendToRadio();

    public virtual TestNetwork Network { get; set; } = new();

    /// <summary>Whether the script has ended, so that it starts nothing more.</summary>
    protected bool HasSettled { get; set; }

    protected abstract void Connect(bool isSpectator, DeterministicRandom random);

    protected abstract void Send(ReducerCall call, Ledger.Entry entry, DeterministicRandom random);

    protected void Tell(string what) => context.Log.Tell($"{Name}: {what}");
}
