using Egregore.Content.Sharing;
using Egregore.Modules;
using Egregore.Wire;

namespace Egregore.Content.Tests.Sharing;

/// <summary>Players who all hear each other, 50 ms later, with real keys. Their server only signs the roster.</summary>
internal sealed class Town
{
    public const int WayMs = 50;

    private readonly PriorityQueue<Action, (long, long)> _queue = new();
    private readonly Dictionary<PeerId, uint> _weights = [];
    private long _order;

    public static EcdsaP256 ServerKey { get; } = EcdsaP256.Create();

    /// <summary>The weight that each added player gets; 0 makes newcomers.</summary>
    public uint Weight { get; set; } = 1;

    public IReadOnlyList<ContentKind> Kinds { get; init; } = StandardContent.All;

    public List<Villager> Villagers { get; } = [];

    public long NowMs { get; private set; } = 1_700_000_000_000;

    public Villager Add(
        string name,
        ContentOptions? options = null,
        bool isBot = false,
        Func<ReadOnlyMemory<byte>, byte[], byte[]?>? kernels = null
    )
    {
        var villager = new Villager(this, name, options) { IsBot = isBot, Kernels = kernels };
        Villagers.Add(villager);
        villager.Part.Start(villager);
        if (Weight > 0)
            _weights[villager.Self] = Weight;
        TellRoster();
        // They greet each other.
        Run(1_200);
        return villager;
    }

    public void Establish(PeerId player, uint weight)
    {
        _weights[player] = weight;
        TellRoster();
    }

    public static Roster Sign(EcdsaP256 key, long time, params IEnumerable<Elector> voters)
    {
        var roster = new Roster
        {
            Time = time,
            Voters = [.. voters],
            PublicKey = key.PublicKey,
        };
        lock (key)
            return roster with { Signature = key.Sign(Signed.Bytes(roster)) };
    }

    public static Proposal Authored(Proposal proposal, EcdsaP256 key) =>
        proposal with
        {
            PublicKey = key.PublicKey,
            Signature = key.Sign(Signed.Asset(ContentId.Of(proposal.Creation.Span))),
        };

    private void TellRoster()
    {
        if (_weights.Count == 0)
            return;
        var roster = Sign(ServerKey, NowMs, _weights.Select(one => new Elector((Member)one.Key, one.Value)));
        Villagers.ForEach(villager => villager.Part.ReceiveFromServer(Word.Roster(roster).Pack()));
    }

    /// <summary>Nobody does anything meanwhile.</summary>
    public void Skip(int ms) => NowMs += ms;

    public void Later(int ms, Action action) => _queue.Enqueue(action, (NowMs + ms, _order++));

    public void Run(int ms)
    {
        for (var end = NowMs + ms; NowMs < end; NowMs += 10)
        {
            while (_queue.TryPeek(out var action, out var due) && due.Item1 <= NowMs)
            {
                _queue.Dequeue();
                action();
            }

            foreach (var villager in Villagers.Where(villager => !villager.IsBot))
                villager.Part.Tick();
        }
    }
}

/// <summary>One player's machine.</summary>
internal sealed class Villager(Town town, string name, ContentOptions? options) : IClientHost
{
    private readonly EcdsaP256 _key = EcdsaP256.Create();
    private readonly Random _random = new(name[0]);

    public string Name => name;

    public Town Town => town;

    public ContentClient Part { get; } = new(new ContentCatalog(town.Kinds, (options ?? new()) with { VotersMin = 1 }));

    public EcdsaP256 Key => _key;

    /// <summary>Nobody hears this one, and it hears nobody.</summary>
    public bool IsAway { get; set; }

    /// <summary>Others know it, but there is no part on its machine.</summary>
    public bool IsBot { get; set; }

    /// <summary>How long it takes to sign something.</summary>
    public int SlowMs { get; set; }

    /// <summary>What its page was told.</summary>
    public List<Listed> Told { get; } = [];

    /// <summary>What was sent to it alone.</summary>
    public List<Word> Letters { get; } = [];

    /// <summary>How often it has tried to send an asset to the server.</summary>
    public int Uploads { get; private set; }

    public Dictionary<PeerId, int> Weights { get; } = [];

    /// <summary>Null: as its part votes. Else it says this, or nothing at all.</summary>
    public Func<bool, bool?>? Vote { get; set; }

    /// <summary>Its answer to a search; null: as its part does.</summary>
    public Func<Seek, Found>? Lie { get; set; }

    /// <summary>Runs a kernel on an input; null: the machine runs none.</summary>
    public Func<ReadOnlyMemory<byte>, byte[], byte[]?>? Kernels { get; set; }

    public bool RunsKernels => Kernels is not null;

    public byte[]? RunKernel(ReadOnlyMemory<byte> kernel, ReadOnlySpan<byte> input, long fuelMax, int outputBytesMax) =>
        Kernels?.Invoke(kernel, input.ToArray());

    public PeerId Self => _key.Peer;

    public ReadOnlyMemory<byte> PublicKey => _key.PublicKey;

    public long NowMs => town.NowMs;

    public IReadOnlyList<PeerId> Players => IsAway ? [] : [.. Others.Select(other => other.Self)];

    public IReadOnlyList<PeerId> Linked => Players;

    private IEnumerable<Villager> Others => town.Villagers.Where(other => other != this && !other.IsAway);

    public int WeightOf(PeerId player) => Weights.GetValueOrDefault(player, 1);

    public int Random(int exclusiveMax) => _random.Next(exclusiveMax);

    public bool Publish(ReadOnlySpan<byte> message)
    {
        if (message.Length > 16_000)
            return false;
        if (Say(message.ToArray()) is not { } said)
            return true;
        foreach (var other in IsAway ? [] : Others.ToArray())
            Deliver(other, said, isDirect: false);
        return true;
    }

    private byte[]? Say(byte[] message)
    {
        if (
            Vote is null
            || Letter.TryRead(message, out var letter) != VerifyError.None
            || letter!.Word.Value is not Ballot ballot
        )
        {
            return message;
        }

        if (Vote(ballot.Yes) is not { } yes)
            return null;
        byte[] signed = [.. "egregore/ballot/1"u8, .. ballot.Proposal.Span, yes ? (byte)1 : (byte)0];
        return new Letter { Word = Word.Ballot(ballot with { Yes = yes, Signature = _key.Sign(signed) }) }.ToArray();
    }

    public bool Send(PeerId player, ReadOnlySpan<byte> message)
    {
        if (Others.FirstOrDefault(other => other.Self == player) is not { } to)
            return false;
        Deliver(to, message.ToArray(), isDirect: true);
        return true;
    }

    public bool SendToServer(ReadOnlySpan<byte> message)
    {
        if (Letter.TryRead(message, out var letter) == VerifyError.None && letter!.Word.Value is Proposal)
            Uploads++;
        return false;
    }

    public bool Route(PeerId player, ReadOnlySpan<byte> message)
    {
        if (Others.FirstOrDefault(other => other.Self == player) is not { IsBot: false } to)
            return false;
        var copy = message.ToArray();
        town.Later(4 * Town.WayMs, () =>
        {
            if (
                to.Lie is { } lie
                && Letter.TryRead(copy, out var letter) == VerifyError.None
                && letter!.Word.Value is Seek seek
            )
            {
                to.Route(Self, new Letter { Word = Word.Found(lie(seek)) }.ToArray());
            }
            else
            {
                to.Part.ReceiveRouted(Self, copy);
            }
        });
        return true;
    }

    private void Deliver(Villager to, byte[] message, bool isDirect) => town.Later(Town.WayMs, () =>
        {
            if (isDirect && Letter.TryRead(message, out var letter) == VerifyError.None)
                to.Letters.Add(letter!.Word);
            if (!to.IsBot)
                to.Part.Receive(Self, message, isDirect);
        });

    public void Sign(ReadOnlySpan<byte> bytes, Action<ReadOnlyMemory<byte>> then)
    {
        var signature = _key.Sign(bytes);
        town.Later(SlowMs, () => then(signature));
    }

    public void Verify(
        ReadOnlySpan<byte> publicKey,
        ReadOnlySpan<byte> signature,
        ReadOnlySpan<byte> bytes,
        Action<bool> then
    )
    {
        var isRight = EcdsaP256.Verify(publicKey, bytes, signature);
        town.Later(0, () => then(isRight));
    }

    public byte[] Kept { get; private set; } = [];

    public void Save(ReadOnlySpan<byte> state) => Kept = state.ToArray();

    public void Emit(ReadOnlySpan<byte> news)
    {
        Assert.Equal(VerifyError.None, Answer.TryRead(news, out var answer));
        Told.AddRange(answer!.Listed);
    }
}
