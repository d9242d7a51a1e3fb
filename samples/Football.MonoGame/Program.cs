using Egregore.Client;
using Egregore.Hosts;

const int UsageError = 64;
const int ServerUnavailable = 69;

// Nothing here awaits, because a window must stay on the program's main thread. Blocking on a join is safe only
// because this thread has no synchronization context yet.
if (args is [])
{
    var options = new LocalRoomOptions { Name = "Player 1" };
    using var room = LocalRoom.StartAsync(() => new Football(), options).GetAwaiter().GetResult();
    using var window = new FootballWindow(room.Client, room);
    window.Run();
    return 0;
}

if (
    args.Length is not (2 or 3)
    || !Uri.TryCreate(args[0], UriKind.Absolute, out var server)
    || server.Scheme is not ("http" or "https")
)
{
    Console.Error.WriteLine("usage: Football.MonoGame [http://HOST:PORT NAME [ROOM]]");
    return UsageError;
}

try
{
    var options = new GameClientOptions { Name = args[1], Room = args is [_, _, var code] ? code : RoomChoice.Match() };
    using var world = GameClient.JoinAsync(server, new Football(), options).GetAwaiter().GetResult();
    Console.WriteLine($"Friends can join at {server}?room={world.Room}");
    using var window = new FootballWindow(world, localRoom: null);
    window.Run();
    return 0;
}
catch (HttpRequestException e)
{
    Console.Error.WriteLine($"error: {e.Message}");
    return ServerUnavailable;
}
