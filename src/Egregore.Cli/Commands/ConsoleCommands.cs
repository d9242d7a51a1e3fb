using System.CommandLine;
using Egregore.Server.Nodes;

namespace Egregore.Cli.Commands;

/// <summary>The console's pages and actions as commands.</summary>
internal static class ConsoleCommands
{
    public static Command[] All() =>
        [Status(), AcceptLoss(), History(), Rooms(), Players(), Announce(), Drain(), Audit()];

    private static ConsoleCommand Status() =>
        new ConsoleCommand("status", "Show the load and the version of each node of a running server").Lists(
            _ => "console/overview",
            "nodes",
            ("PLAYERS", "load.players"),
            ("ROOMS", "rooms"),
            ("ROOMS' CPU %", "load.cpuPercent"),
            ("SENT B/S", "load.bytesOutPerSecond"),
            ("ERRORS", "errors"),
            ("VERSION", "version"),
            ("STATE", "state"),
            ("NODE", "url")
        );

    private static ConsoleCommand AcceptLoss()
    {
        var world = new Argument<string>("world")
        {
            Description = "The room or zone, as 'status' names it",
            DefaultValueFactory = _ => HostedWorlds.Main,
        };
        const string Description = "Open a closed world without the transactions that its damaged journal has lost";
        return new ConsoleCommand("accept-loss", Description, world) { Role = "host" }.Sends(
            HttpMethod.Post,
            result => $"console/rooms/{Escape(result.GetValue(world))}/accept-loss",
            print: (result, _) =>
                result.InvocationConfiguration.Output.WriteLine(
                    $"{result.GetValue(world)} goes on without the lost transactions. Shared rows keep their effects."
                )
        );
    }

    private static ConsoleCommand Drain()
    {
        var nodes = new Argument<string[]>("nodes")
        {
            Description = "The nodes' addresses, as players reach them",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var old = new Option<bool>("--old")
        {
            Description = "Drain all nodes whose version differs from that of the node that started last",
        };
        const string Description = "Make nodes of a cluster finish their running rooms, start no others, and exit";
        return new ConsoleCommand("drain", Description, nodes, old) { Role = "host" }.Sends(
            HttpMethod.Post,
            _ => "nodes/drain",
            result => new { Nodes = result.GetValue(nodes), Old = result.GetValue(old) }
        );
    }

    private static Command History()
    {
        var range = new Option<string>("--range") { Description = "The period", DefaultValueFactory = _ => "hour" };
        range.AcceptOnlyFromAmong("hour", "day", "month");
        return new Command("history", "Show the stored history of a running server")
        {
            new ConsoleCommand("load", "Print the load and the bill as JSON", range).Gets(result =>
                $"console/history?range={result.GetValue(range)}"
            ),
            new ConsoleCommand("days", "List the number of players on each day").Lists(
                _ => "console/days",
                "",
                ("DAY", "dayMs"),
                ("PLAYERS", "players"),
                ("NEW", "newcomers")
            ),
        };
    }

    private static Command Rooms()
    {
        var room = new Argument<string>("room") { Description = $"A room's name or code, or '{HostedWorlds.Main}'" };
        var table = new Argument<string>("table") { Description = "A table's name, as 'rooms show' prints it" };
        var file = new Argument<string>("file") { Description = "The file to write" };
        var sort = new Option<string>("--sort") { Description = "The order", DefaultValueFactory = _ => "cpu" };
        sort.AcceptOnlyFromAmong("cpu", "traffic", "errors", "players", "suspects");
        var reason = Reason();
        return new Command("rooms", "List, read and close the rooms of a running server")
        {
            new ConsoleCommand("list", "List the running rooms of all nodes, the busiest first", sort).Lists(
                result => $"console/rooms?sort={result.GetValue(sort)}",
                "rooms",
                ("ROOM", "room"),
                ("PLAYERS", "load.players"),
                ("CPU %", "load.cpuPercent"),
                ("SENT B/S", "load.bytesOutPerSecond"),
                ("ERRORS", "errors"),
                ("SUSPECTS", "suspects"),
                ("NODE", "node")
            ),
            new ConsoleCommand("show", "Print a room's tables, players and mesh as JSON", room).Gets(At("")),
            new ConsoleCommand("rows", "Print the rows of a room's table as JSON", room, table).Gets(result =>
                At("/tables/")(result) + Escape(result.GetValue(table))
            ),
            new ConsoleCommand("log", "Print a room's latest log lines", room).Lists(
                At("/log"),
                "",
                ("TIME", "timeMs"),
                ("LEVEL", "level"),
                ("COUNT", "count"),
                ("TEXT", "text")
            ),
            new ConsoleCommand("replay", "Save the replay of a room's match", room, file).Sends(
                HttpMethod.Get,
                At("/replay"),
                print: (result, bytes) => File.WriteAllBytes(result.GetValue(file)!, bytes)
            ),
            new ConsoleCommand("wake", "Start a room that sleeps, to read it", room).Sends(
                HttpMethod.Post,
                At("/wake")
            ),
            new ConsoleCommand("close", "Disconnect a room's players, end it, and delete it", room, reason).Sends(
                HttpMethod.Post,
                At("/close"),
                result => new { reason = result.GetValue(reason) }
            ),
        };

        Func<ParseResult, string> At(string path) => result => $"console/rooms/{Escape(result.GetValue(room))}{path}";
    }

    private static Command Players()
    {
        var text = new Argument<string?>("text")
        {
            Description = "The start of a name or an id. Without it, the latest players",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var player = new Argument<string>("player") { Description = "The player's id, as 'players find' prints it" };
        var minutes = new Option<long>("--minutes") { Description = "How long it lasts", Required = true };
        var reason = Reason();
        var yes = new Option<bool>("--yes") { Description = "Confirm that this cannot be undone", Required = true };
        yes.Validators.Add(result =>
        {
            if (!result.GetValue(yes))
                result.AddError("nothing is deleted without --yes");
        });
        return new Command("players", "Find, sanction, export and delete the players of a running server")
        {
            new ConsoleCommand("find", "Search for players, also offline ones", text).Lists(
                result => $"console/players?find={Escape(result.GetValue(text))}",
                "",
                ("ID", "player"),
                ("LAST SEEN", "seenMs"),
                ("ONLINE IN", "online"),
                ("NAME", "name")
            ),
            new ConsoleCommand("show", "Print a player's rooms, sanctions and account rows as JSON", player).Gets(
                At("")
            ),
            new ConsoleCommand("kick", "End a player's sessions", player, reason).Sends(
                HttpMethod.Post,
                At("/kick"),
                result => new { reason = result.GetValue(reason) }
            ),
            Impose("mute", "Refuse a player's chat messages in all worlds"),
            new ConsoleCommand("unmute", "Lift a mute", player).Sends(HttpMethod.Delete, At("/mute")),
            Impose("ban", "Keep a player out of all worlds"),
            new ConsoleCommand("unban", "Lift a ban", player).Sends(HttpMethod.Delete, At("/ban")),
            new ConsoleCommand("export", "Print a player's account, wallet and account rows as JSON", player)
            {
                Role = "host",
            }.Gets(At("/export")),
            new ConsoleCommand("delete", "Delete a player's account, account rows and name", player, yes)
            {
                Role = "host",
            }.Sends(HttpMethod.Delete, At("")),
        };

        Func<ParseResult, string> At(string path) =>
            result => $"console/players/{Escape(result.GetValue(player))}{path}";

        ConsoleCommand Impose(string name, string description) =>
            new ConsoleCommand(name, description, player, minutes, reason).Sends(
                HttpMethod.Put,
                At($"/{name}"),
                result => new { minutes = result.GetValue(minutes), reason = result.GetValue(reason) }
            );
    }

    private static ConsoleCommand Announce()
    {
        var text = new Argument<string>("text") { Description = "The message, of at most 200 characters" };
        var room = new Option<string?>("--room") { Description = "Only to the players in this room" };
        return new ConsoleCommand("announce", "Show a message to the players of a running server", text, room).Sends(
            HttpMethod.Post,
            _ => "console/announcements",
            result => new { text = result.GetValue(text), room = result.GetValue(room) }
        );
    }

    private static ConsoleCommand Audit()
    {
        var reads = new Option<bool>("--reads") { Description = "List reads instead of actions and refusals" };
        var who = new Option<string?>("--who") { Description = "Only the API key of this name" };
        return new ConsoleCommand("audit", "List the latest uses of API keys on a running server", reads, who).Lists(
            result =>
                $"audit?reads={result.GetValue(reads)}"
                + (result.GetValue(who) is { } name ? $"&who={Escape(name)}" : ""),
            "",
            ("TIME", "timeUs"),
            ("WHO", "who"),
            ("FROM", "from"),
            ("STATUS", "status"),
            ("WHAT", "what"),
            ("DETAIL", "detail")
        );
    }

    private static Option<string> Reason() =>
        new("--reason") { Description = "The reason that players read", Required = true };

    private static string Escape(string? text) => Uri.EscapeDataString(text ?? "");
}
