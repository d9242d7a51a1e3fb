using Egregore.Simulator.Devices;

namespace Egregore.Simulator;

/// <summary>What one step works with. It draws values that are likely to mean something in the game.</summary>
internal sealed record Turn(Stage Stage, Device Device, DeterministicRandom Random)
{
    private readonly List<string> _drawn = [];

    public Machine Machine => Stage.Machine;

    public Operator Operator => Stage.Operator;

    /// <summary>The values that were drawn for a call, for the story.</summary>
    public string Drawn => string.Join(", ", _drawn);

    public bool Flip() => Note(Random.Chance(1, 2));

    public int Number(int min, int max) => Note(Random.Next(min, max + 1));

    /// <summary>A time from a second to a limit. Each order of magnitude is as likely as the others.</summary>
    public TimeSpan Duration(TimeSpan max) =>
        Note(
            TimeSpan.FromSeconds(1 + Random.Next((int)max.TotalSeconds >> Random.Next(int.Log2((int)max.TotalSeconds))))
        );

    /// <summary>The step's device, for a step that does not tell its name by itself.</summary>
    public Device Actor()
    {
        _drawn.Add(Device.Name);
        return Device;
    }

    public PeerId Attacker()
    {
        var attacker = Random.Pick(Stage.HostileDevices);
        _drawn.Add(attacker.Name);
        return attacker.Id;
    }

    /// <summary>Usually a device's player. Otherwise a further seat, a bot, an NPC, or an id that nobody has.</summary>
    public PeerId Player()
    {
        var id = Random.Pick(Stage.Devices).Id;
        var player = Random.Next(10) switch
        {
            0 => id.LocalSeat(Random.Next(1, MatrixGame.SeatsMax)),
            1 => Random.Pick([id, .. ComputerPlayers()]),
            _ => id,
        };
        _drawn.Add(Stage.NameOf(player));
        return player;
    }

    /// <summary>Usually near the corner at which four zones meet. Otherwise out of sight from there.</summary>
    public Position Place()
    {
        var (x, y) = (Coordinate(), Coordinate());
        _drawn.Add($"at {x} {y}");
        return Position.At(x, y);

        int Coordinate() =>
            Random.Next(12) switch
            {
                0 => 20,
                1 => 600,
                < 6 => MatrixGame.Border + Random.Next(-25, 0),
                _ => MatrixGame.Border + Random.Next(-25, 45),
            };
    }

    /// <summary>The token of a recent call of a reducer, which is also the key of the row that it has made.</summary>
    public long TokenOf(string action) => Note(Stage.Ledger.RecentToken(action, Random));

    /// <summary>The main world, a named room, or the room of another device.</summary>
    public string Room() =>
        !Stage.Features.Has(Features.Rooms) ? ""
        : Random.Chance(2, 3) ? Random.Pick(Stage.Devices).Room
        : Stage.Features.Has(Features.Accounts) && Random.Chance(1, 3) ? Operator.PartyRoom
        : Random.Pick(["", "den", "den", "p-cellar"]);

    private IEnumerable<PeerId> ComputerPlayers() =>
        Stage
            .World.Server!.Running.SelectMany(world => world.Transactor.Simulation.Avatars.All)
            .Where(avatar => avatar.IsBot || avatar.RunsBot)
            .Select(avatar => avatar.Id);

    private T Note<T>(T value)
    {
        _drawn.Add($"{value}");
        return value;
    }
}
