// Tests the Unity package's bindings under Mono, against a server of Pantry.cs: MonoBindings SERVER
using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Egregore;
using Egregore.Games;
using static Check;

That(Type.GetType("Mono.Runtime") != null);
var lid = new Pantry.Lid(true, 2.25, Pantry.Taste.Sour, Position.At(1.5, -2, 3));
var log = new List<string>();
var rules = JoinOptions.DefaultRoomOptions;
rules.Shelves += 2;
var options = new JoinOptions
{
    Server = args[0],
    Name = "Zoë",
    KeyFile = "mono.key",
    Create = true,
    RoomOptions = rules,
};
var world = new GameClient(options);
Joining();
RowsAndCalls();
Motion();
Others();
Seats();
Saves();
Failures();
Ends();

void Joining()
{
    That(Throws<EgregoreException>(() => world.Move(default)).Status == Status.Joining);
    world.Joined += () => log.Add($"joined with {world.Tables.Players.Find(new Pantry.Cell(1, -2))?.Default}");
    world.PlayerAppeared += player => log.Add($"+{player.Name}");
    world.PlayerDisappeared += player => log.Add($"-{player.Name}");
    Expect("joined with 5", "+Zoë");
}

void RowsAndCalls()
{
    var jars = world.Tables.Jars;
    jars.Inserted += jar => log.Add($"inserted {jar.Label}");
    jars.Updated += (before, after) => log.Add($"updated {before.Year} to {after.Year?.ToString() ?? "null"}");
    jars.Deleted += jar => log.Add($"deleted {jar.Label}");
    world.Events.Stored += stored => log.Add($"stored {stored.Taste}");
    string[] notes = { "a\0b", "" };
    var call = world.Calls.Store("🍇", long.MinValue, Pantry.Marks.Last, lid, lid, 0, new byte[] { 0, 255 }, notes);
    Expect("inserted 🍇", "stored Sour");
    Until(world.Update, () => call.IsCompleted);
    That(call.Result.SequenceEqual(notes.Append("🍇")) && world.Queries.YearOf("🍇") == 0);
    var row = jars.Rows.Single();
    That(row is { Register: true, Serial: long.MinValue, Weight: 0.5f, Marks: Pantry.Marks.Last, Year: 0 });
    That(row.Lid.Equals(lid) && row.Spare.Equals(lid) && row.Lids[1].Equals(lid) && row.Owner == world.Self);
    That(row.Photo[1] == 255 && row.Notes.SequenceEqual(notes));
    Store("🍇");
    Expect("updated 0 to null", "stored Sour");
    world.Calls.Eat("🍇");
    Expect("deleted 🍇");
    That(jars.Count == 0 && jars.Find("🍇") is null);
}

void Motion()
{
    world.Move(new MotionInput(gear: 7, push: -300));
    // Both runtimes stop threads for their collections.
    Until(world.Update + (Action)GC.Collect, () => world.Me.Position.X < -1);
    That(world.Me.State.Gear == 7 && world.Me.Input.Push == -300);
    Until(world.Update, () => world.Tables.Moths.Smoothed().Any(moth => moth.X % 1 != 0));
}

void Others()
{
    world.Said += (player, text) => log.Add($"{world.NameOf(player)}: {text}");
    world.ModuleMessageReceived += (module, bytes) => log.Add($"{module} {bytes.Single()}");
    That(world.Say("Hello") && !world.Say(new string('a', 1_025)));
    Expect("Zoë: Hello!");
    That(world.SendToModule("echo", new byte[] { 42 }));
    Expect("echo 42");
    world.ModuleEmitted += (module, bytes) => log.Add($"{module} emits {bytes.Single()}");
    That(world.RequestModule("echo", new byte[] { 7 }).SequenceEqual(new byte[] { 7, 7 }));
    Expect("echo emits 7");
    using var board = world.Leaderboard("cooks.stars");
    Until(world.Update, () => board.Own != null);
    That(board.Top.Single() is { Rank: 1, Score: 4, Name: "Zoë" } && board.Own.Player == world.Self);
    var room = ListedRoom.FetchAsync(args[0]).Result.Single();
    That(room.Room == world.Room && room.Players == 1 && room.Listing.Title == "Larder");

    var bob = new GameClient(
        new JoinOptions
        {
            Server = args[0],
            Name = "Bob",
            Room = room.Room,
        }
    );
    Until(world.Update + (Action)bob.Update, () => world.Players.Any(player => player.Name == "Bob") && bob.IsLive);
    That(log.Single().StartsWith("+"));
    log.Clear();
    That(world.Report(bob.Self, "Steals jam") && !world.Report(bob.Self, new string('a', 201)));
    var unanswered = bob.Calls.Eat("none");
    bob.Dispose();
    That(FailureOf(unanswered).Status == Status.NoAnswer);
    Expect("-Bob");
}

void Seats()
{
    var bo = world.AddSeat("Bo");
    Expect("+Bo");
    That(bo is { IsJoined: true, Number: 1, Refusal: null });
    bo.Move(new MotionInput(push: 1));
    Until(world.Update, () => world.Players.Single(player => player.Id == bo.Id).Position.X > 0.25);
    bo.Calls.Store("Plum", 0, 0, lid, null, null, null, null);
    Expect("inserted Plum", "stored Sour");
    That(world.Tables.Jars.Find("Plum")?.Owner == bo.Id);
    var oneTooMany = world.AddSeat("Cy");
    Until(world.Update, () => oneTooMany.Refusal != null);
    bo.Leave();
    Expect("-Bo");
    That(!bo.IsJoined);
}

void Saves()
{
    var saving = world.Calls.Preserve();
    Until(world.Update, () => saving.IsCompleted);
    That(SavedRoom.FetchAsync(options).Result.Single() is { Slot: 1, Title: "Winter" });
    var file = SavedRoom.DownloadAsync(options, slot: 1).Result;
    using var copy = new GameClient(new JoinOptions { Server = args[0], LoadFile = file });
    Until(world.Update + (Action)copy.Update, () => copy.IsLive);
    That(copy.Room != world.Room && copy.Tables.Jars.Find("Plum") != null);
}

void Failures()
{
    That(FailureOf(Store("")) is { Status: Status.Rejected, Message: "A jar needs a label." });
    // A null reference is a signal, and each runtime must get its own.
    That(Throws<EgregoreException>(() => world.Queries.YearOf("none")).Message.Contains("NullReferenceException"));
    world.Tables.Jars.Inserted += jar => log.Find(line => line == "none").GetHashCode();
    Store("Fig");
    That(Throws<AggregateException>(() => Until(world.Update, () => false)).InnerException is NullReferenceException);
    Expect("inserted Fig", "stored Sour");
}

void Ends()
{
    world.Ended += reason => log.Add($"{reason.Status} {reason.Message.Contains("Out of my pantry.")}");
    world.Ended += _ => world.Dispose();
    world.Calls.Misbehave();
    Expect("Ended True");
    That(!world.IsPlaying && FailureOf(Store("a")).Status == Status.Handle);

    world = new GameClient(new JoinOptions { Server = "http://127.0.0.1:9" });
    world.Ended += reason => log.Add($"{reason.Status}");
    Expect("Connect");
    world.Dispose();
}

Task Store(string label) => world.Calls.Store(label, 0, 0, lid, null, null, null, null);

EgregoreException FailureOf(Task call)
{
    Until(world.Update, () => call.IsCompleted);
    return Throws<EgregoreException>(call.GetAwaiter().GetResult);
}

void Expect(params string[] lines)
{
    Until(world.Update, () => log.Count >= lines.Length);
    Console.WriteLine(string.Join("; ", log));
    That(log.SequenceEqual(lines));
    log.Clear();
}
