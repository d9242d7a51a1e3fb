// Tests the Godot addon without its node, against a server of CoinRush: GodotSession SERVER
using System;
using System.Collections.Generic;
using Egregore;
using static Check;

List<string> log = [];
var (ada, bob, lost) = (Start(args[0], "Ada"), Start(args[0], "Bob"), Start("http://127.0.0.1:9", "Lost"));
var update = (Action)ada.Update + bob.Update + lost.Update;
Until(update, () => log.Contains("Lost ended") && log.FindAll(line => line.EndsWith("sees one more")).Count == 4);
That(log.Find(line => line.StartsWith("Ada")) == "Ada has 20 coins" && lost.Client is null);

var call = ada.Client.CallAsync(CoinRush.Calls.Take(-1));
Until(update, () => call.IsCompleted);
That(call.Exception.InnerException.Message == "Somebody was faster.");

// A listener leaves in the middle of an update.
bob.Client.Said += (_, _) => bob.Dispose();
ada.Client.Say("Bye");
Until(update, () => log.Contains("Ada sees one less"));
That(bob.Client is null && log.FindAll(line => line.EndsWith("ended")).Count == 1);

Console.WriteLine("Ready to lose the server.");
Until(update, () => log.Contains("Ada is live: False"));
ada.Dispose();

WorldSession Start(string server, string name)
{
    var session = new WorldSession(server, new() { Name = name });
    session.Joined += world => log.Add($"{name} has {world.Table<CoinRush.Coin, int>().Count} coins");
    session.Ended += _ => log.Add($"{name} ended");
    session.LiveChanged += isLive => log.Add($"{name} is live: {isLive}");
    session.PlayerAppeared += _ => log.Add($"{name} sees one more");
    session.PlayerDisappeared += _ => log.Add($"{name} sees one less");
    return session;
}
