using Egregore.Client;
using Egregore.Client.Core;

namespace Egregore.Tools.Bench.Play;

/// <summary>The client on which a <see cref="Bot"/> plays.</summary>
internal interface IBotClient
{
    ClientCore Core { get; }

    void Move<TInput>(TInput input)
        where TInput : unmanaged;

    /// <summary>Calls a reducer. The name is for <see cref="Bot.Counts"/>.</summary>
    void Call(string name, ReducerCall call);
}

/// <summary>A client with real sockets.</summary>
internal sealed class NativeBotClient(GameClient client) : IBotClient
{
    public ClientCore Core => client.ClientCore;

    public void Move<TInput>(TInput input)
        where TInput : unmanaged => client.Move(input);

    public void Call(string name, ReducerCall call) => Bot.Call(client, name, call);
}
