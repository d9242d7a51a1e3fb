using Egregore.Authority.Sessions;
using Egregore.Server.Hosting;
using Egregore.Server.Rooms;
using Egregore.Wire;

namespace Egregore.Server.Nodes;

/// <summary>The worlds that this node runs, as <see cref="INodes"/> tells it to. Any thread.</summary>
internal sealed class HostedWorlds(MainWorld main, GameRooms rooms, IHostApplicationLifetime lifetime)
{
    /// <summary>Names the main world; no room can have this name.</summary>
    public const string Main = "(main)";

    /// <summary>Opens a world's journal and starts the world in it; does nothing where it runs already.</summary>
    /// <exception cref="World.Journal.JournalStoreException">Its journal cannot be opened.</exception>
    /// <exception cref="InvalidOperationException">This node stops, and another one has to run it.</exception>
    public void Start(string world)
    {
        if (IsStopping)
            throw new InvalidOperationException("this node stops");
        if (world == Main)
            main.Start();
        else
            rooms.Start(world);
    }

    /// <summary>Whether players can enter it here. A room falls asleep when nobody is in it.</summary>
    public bool IsRunning(string world) =>
        !IsStopping && (world == Main ? main.World is not null : rooms.FindWorld(world) is not null);

    /// <summary>Gives a zone a message of another one, or a room an order, and keeps it awake.</summary>
    /// <returns>As <see cref="INodes.TellAsync"/>.</returns>
    /// <exception cref="InvalidOperationException">It does not run here.</exception>
    public Task<byte[]> TellAsync(string world, byte[] message)
    {
        var running = (world == Main ? main.World : rooms.Visit(world))
            ?? throw new InvalidOperationException($"{world} does not run here");
        var done = new TaskCompletionSource<byte[]>(TaskCreationOptions.RunContinuationsAsynchronously);
        if (running.Zone is not { } zone)
        {
            running.Obey(
                RoomOrder.TryRead(message, out var order) == VerifyError.None ? order! : new RoomOrder(),
                answer => done.SetResult(answer.ToArray())
            );
            return done.Task;
        }

        zone.Receive(message, (reply, failure) =>
        {
            if (reply is null)
                done.SetException(new IOException(failure));
            else
                done.SetResult(reply);
        });
        return done.Task;
    }

    /// <summary>Runs a reducer in a world that runs here, and keeps it awake.</summary>
    /// <returns>As <see cref="INodes.CallAsync"/>.</returns>
    /// <exception cref="InvalidOperationException">It does not run here.</exception>
    public Task<byte[]> CallAsync(string world, ReducerCall call) =>
        WorldCalls.AnswerAsync(
            (world == Main ? main.World : rooms.Visit(world))
                ?? throw new InvalidOperationException($"world {world} does not run here"),
            call
        );

    /// <summary>The number of players in each world that has any.</summary>
    public IReadOnlyList<(string World, PeerId[] Players)> Players() =>
        main.World?.Sessions.Peers is { Length: > 0 } players ? [(Main, players), .. rooms.Players()] : rooms.Players();

    /// <summary>The world in which a player is here; null: in none.</summary>
    public string? FindPlayer(PeerId player) => Players().FirstOrDefault(world => world.Players.Contains(player)).World;

    /// <summary>Whether this node ends: other nodes go on with its worlds.</summary>
    public bool IsStopping => lifetime.ApplicationStopping.IsCancellationRequested;

    /// <summary>Stops a world gracefully. The main world stops only with its node.</summary>
    public void Stop(string world)
    {
        if (world != Main)
            rooms.Stop(world);
        else if (IsStopping)
            main.World?.Loop.Stop();
    }
}
