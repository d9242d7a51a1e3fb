using System.Runtime.InteropServices;
using Egregore.Testing;

namespace Egregore.Tools.Scenarios.Cheats;

/// <summary>
/// One match of a game: its rules, its score, and the strategy that cheaters and honest players share.
/// </summary>
/// <remarks>Seats 0 and 1 compete. Seat 2 is an honest bystander, who also observes both.</remarks>
internal abstract class Contest
{
    public const int Seats = 3;

    /// <summary>The time from the start of the cheating to the start of the play, in milliseconds.</summary>
    public virtual int WaitMs => 0;

    /// <summary>The longest play, in milliseconds.</summary>
    public abstract int PlayMs { get; }

    /// <summary>The games by name. Each takes its random choices from the match's generator.</summary>
    public static IReadOnlyList<(string Name, Func<DeterministicRandom, Contest> Create)> All { get; } =
    [
        (CoinContest.Name, _ => new CoinContest()),
        ("platformer", random => new PlatformerRace(random)),
        (SkirmishDuel.Name, random => new SkirmishDuel(random)),
        ("arena", random => new ArenaRace(random)),
        ("shooter", random => new ShooterContest(random)),
        ("prize", random => new PrizeRace(random)),
        (CornerDuel.Name, _ => new CornerDuel()),
        (ReflexContest.Name, random => new ReflexContest(random)),
        (FootballContest.Name, random => new FootballContest(random)),
        (FightContest.Name, random => new FightContest(random)),
        (ScrambleContest.Name, random => new ScrambleContest(random)),
    ];

    public static Netcode NetcodeOf(string name) =>
        name is FootballContest.Name or FightContest.Name or ScrambleContest.Name or SkirmishDuel.Name
            ? Netcode.Rollback
            : Netcode.Replicated;

    public abstract Game NewGame();

    /// <summary>Starts the play.</summary>
    public virtual void Start(TestWorld world, Contestant bystander) { }

    /// <summary>The strategy's input for a tick, from the state before it and the rows that the player has.</summary>
    public abstract void Steer(Contestant player, ReadOnlySpan<byte> state, long tick, Span<byte> input);

    /// <summary>A competitor sees a frame of the play, and may <see cref="Contestant.Press"/> keys.</summary>
    public virtual void Watch(Contestant player) { }

    /// <summary>The strategy's reducer calls. Called in every frame of the play.</summary>
    public virtual void Act(Contestant player) { }

    /// <summary>Whether the player would benefit if its rival received the newest input late.</summary>
    public abstract bool IsDecisive(Contestant player);

    /// <summary>Whether the player's score is final.</summary>
    public virtual bool HasFinished(Database server, PeerId player) => false;

    /// <summary>The server has run a tick.</summary>
    public virtual void OnTick(Database server, Contestant player) { }

    /// <summary>The server has computed a step, which is due at that time.</summary>
    public virtual void OnStep(Contestant player, Position from, Position to, long atMs) { }

    /// <summary>The player's score. Higher is better.</summary>
    public abstract double Score(Database server, Contestant player);

    /// <summary>The player with more points wins the match.</summary>
    public virtual double Points(Database server, Contestant player) => Score(server, player);

    /// <summary>
    /// The share of frames in which the rival drew the player outside its cover; null if there is no cover.
    /// </summary>
    public virtual double? Visible(Contestant player) => null;

    /// <summary>Whether a step crosses an area whose <c>OnEnter</c> calls <see cref="TriggersFired"/> counts.</summary>
    public virtual bool CrossesTrigger(Position from, Position to) => false;

    public virtual int TriggersFired(Database server, PeerId player) => 0;

    /// <summary>Holds an input of two or four bytes, as the flat motions have.</summary>
    public virtual void Move(TestPlayer player, ReadOnlySpan<byte> input)
    {
        if (input.Length == sizeof(ushort))
            player.Move(MemoryMarshal.Read<ushort>(input));
        else
            player.Move(MemoryMarshal.Read<uint>(input));
    }

    protected static TopDownInput NewestInput(Contestant player) =>
        MemoryMarshal.Read<TopDownInput>(player.Core.Player.InputAt(player.Core.Player.Tick));
}
