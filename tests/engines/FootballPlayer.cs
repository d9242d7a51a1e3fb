// A native player of a game from Football's template, which prints its state as it changes: FootballPlayer SERVER NAME
using System;
using System.Threading.Tasks;
using Egregore.Client;

await using var world = await GameClient.JoinAsync(new(args[0]), new MyGame(), new() { Name = args[1], Room = "blue" });
var kicks = 0;
world.On<Movement.Kick>(_ => kicks++);
for (var printed = ""; ; await Task.Delay(16))
{
    world.Update();
    if (!world.IsLive)
        kicks = 0;
    var server =
        !world.IsLive ? "no server"
        : world.ClientCore.UsesDatagrams ? "UDP"
        : "WebSocket";
    var state = $"{server}, {world.DirectLinkCount} links, {(kicks > 0 ? "playing" : "waiting")}";
    if (state != printed)
        Console.WriteLine(printed = state);
}
