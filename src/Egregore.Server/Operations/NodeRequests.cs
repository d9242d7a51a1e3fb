using System.Text.Json;
using Egregore.Server.Nodes;
using Egregore.Server.Takeovers;

namespace Egregore.Server.Operations;

/// <summary>
/// Sends the console's requests to all nodes, or to a single server and its predecessors. Thread-safe.
/// </summary>
internal sealed class NodeRequests(NodeAgent here, Succession? succession = null, INodes? nodes = null)
{
    /// <summary>Returns the answers that are not null, and the addresses of the nodes that gave none in time.</summary>
    /// <exception cref="TimeoutException">A world of a single server is stuck or overloaded.</exception>
    public async Task<(List<T> Answers, string[] Silent)> AskAsync<T>(NodeRequest request)
    {
        var bytes = JsonSerializer.SerializeToUtf8Bytes(request);
        var asking = nodes?.AskAllAsync(bytes) ?? succession?.AskAllAsync(bytes);
        T[] own = nodes is null && await here.AnswerAsync(request) is T answer ? [answer] : [];
        var replies = asking is null ? [] : await asking;
        return (
            [
                .. own,
                .. replies.Where(one => one.Reply is [_, ..]).Select(one => JsonSerializer.Deserialize<T>(one.Reply)!),
            ],
            [.. replies.Where(one => one.Reply is null).Select(one => one.Node)]
        );
    }

    /// <summary>Joins the lists of the nodes that answer.</summary>
    public async Task<List<T>> GatherAsync<T>(NodeRequest request) =>
        [.. (await AskAsync<T[]>(request)).Answers.SelectMany(some => some)];
}
