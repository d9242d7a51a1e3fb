using Egregore.Protocol;
using Egregore.Testing;
using VoxelArena;

namespace Egregore.Client.Core.Tests.Support;

/// <summary>A <see cref="TestWorld"/> of the arena without delay or loss, whose players are puppets.</summary>
internal sealed class Arena
{
    private const int FrameMs = 50;

    private readonly List<Puppet> _puppets = [];

    public TestWorld World { get; } =
        new TestWorld<VoxelArenaGame>(options: new() { Network = new() { LatencyMs = 0 } })
        {
            Config = { ["Village"] = "off" },
        };

    public long NowMs => World.NowMs;

    /// <summary>Whether clients relay only signals through the server, as those with enough direct links do.</summary>
    public bool RelaysSignalsOnly { get; init; }

    /// <summary>Alters a message on a direct link, given its sender and its receiver.</summary>
    public Func<PeerId, PeerId, byte[], byte[]>? Tamper { get; set; }

    public Puppet this[PeerId peer] => _puppets.Single(puppet => puppet.Id == peer);

    /// <summary>Adds a player that stays offline until it joins.</summary>
    /// <param name="name">The name that others see.</param>
    /// <param name="clockAheadMs">The error of its clock.</param>
    /// <param name="key">Null: a new one.</param>
    public Puppet Add(string name, long clockAheadMs = 0, EcdsaP256? key = null)
    {
        var client = World.NewClient(key ?? World.Random.NextKey(), "");
        (client.IsOffline, client.ClockAheadMs) = (true, clockAheadMs);
        _puppets.Add(new Puppet(this, client, name));
        return _puppets[^1];
    }

    /// <summary>
    /// Starts the server if it is down, and runs until these players have the blocks, and are introduced to each other.
    /// </summary>
    public void Join(params Puppet[] puppets)
    {
        if (World.Server is null)
            World.StartServer();
        foreach (var puppet in puppets)
            puppet.Client.IsOffline = false;
        for (var ms = 0; !Array.TrueForAll(puppets, IsReady); ms += FrameMs)
        {
            Assert.True(ms < 10_000, "A player could not join.");
            Run(FrameMs);
        }

        bool IsReady(Puppet puppet) =>
            puppet.HasJoined && Array.TrueForAll(puppets, other => other == puppet || puppet.HandleOf(other) != 0);
    }

    /// <summary>Kills the server. Players stay offline until they join again.</summary>
    public void StopServer()
    {
        World.StopServer(kill: true);
        World.Advance(seconds: 0);
        foreach (var puppet in _puppets)
            puppet.Client.IsOffline = true;
    }

    /// <summary>Blocks direct links between two players, and unblocks any earlier pair.</summary>
    public void BlockLink(Puppet one, Puppet other) =>
        World.Path = (from, to) =>
            (from, to) == (one.Client, other.Client) || (to, from) == (one.Client, other.Client) ? null : from.Network;

    /// <summary>Reloads a player's page: the new client has the same key, and has not joined yet.</summary>
    public Puppet Reload(Puppet puppet)
    {
        puppet.Client.End();
        _puppets.Remove(puppet);
        Run(100);
        return Add(puppet.ClientCore.Name, key: puppet.Key);
    }

    /// <summary>Lets time pass in frames of 50 ms. Messages arrive by the end of the frame that sends them.</summary>
    public void Run(int milliseconds, Action? eachFrame = null)
    {
        for (var passed = 0; passed < milliseconds; passed += FrameMs)
        {
            World.Advance(FrameMs / 1_000.0);
            foreach (var puppet in _puppets)
            {
                puppet.Client.Poll();
                puppet.ClientCore.Tick(puppet.NowMs);
            }

            eachFrame?.Invoke();
            foreach (var puppet in _puppets)
                puppet.Client.Flush();
            World.Advance(seconds: 0);
        }
    }

    /// <summary>Suspends all players' machines for the given time.</summary>
    public void Sleep(int milliseconds)
    {
        foreach (var puppet in _puppets)
            puppet.Client.ClockAheadMs += milliseconds;
    }
}
