using System.Globalization;
using System.Runtime.InteropServices;
using Egregore.Browser.Format;
using Egregore.Client.Core;
using Egregore.Client.Core.Mesh;
using Egregore.Protocol;
using Egregore.World.Rollback;

namespace Egregore.Browser;

/// <summary>Serializes what the network overlay reads from the core; see web/src/network/sources.ts.</summary>
/// <param name="core">The core to inspect.</param>
/// <param name="tables">The page's tables. Records name a table by its index here.</param>
internal sealed class NetworkFeed(ClientCore core, string[] tables)
{
    private const int IdBytes = 16;
    private const int PositionBytes = 3 * sizeof(int);

    private readonly FrameRecords _records = new();

    public NetworkInspector Inspector { get; } = new(core);

    /// <summary>The page's <c>CoreStatus</c>, as JSON.</summary>
    public string Status()
    {
        var rollback = core.World.IsRollback && core.Rollback is { } client ? ToJson(client) : "null";
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{{\"leadMs\":{(long)Inspector.LeadMs},\"corrections\":{core.Stats.Corrections},"
                + $"\"rollback\":{rollback},\"links\":[{(core.World.UsesMesh ? Links() : "")}]}}"
        );
    }

    /// <summary>
    /// The server's positions, as records: a <see cref="RecordType.Person"/> with the id and the raw position of each
    /// player, and in a rollback room a <see cref="RecordType.Row"/> for each confirmed row with smoothed fields.
    /// </summary>
    public byte[] Ghosts(int rowsMax)
    {
        if (core.Player.HasBegun && !core.IsSpectator)
            Add(core.Self, Inspector.OwnServerPosition);
        foreach (var neighbour in core.Neighbours)
        {
            if (Inspector.ServerPositionOf(neighbour) is { } position)
                Add(neighbour.Peer, position);
        }

        if (core.World.IsRollback && core.Rollback is { } rollback)
            AddRows(rollback.Replica, rowsMax);
        return _records.Take();
    }

    private static string ToJson(RollbackClient client) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{{\"rollbacks\":{client.Rollbacks},\"repeatedTicks\":{client.RepeatedTicks},"
                + $"\"predictedTicks\":{client.Replica.Tick - client.Replica.ConfirmedTick},"
                + $"\"inputDelayMs\":{(long)client.InputDelayMs},\"avatarBytes\":{client.Replica.AvatarBytes}}}"
        );

    private string Links()
    {
        var json = "";
        foreach (var link in core.Mesh.Links)
        {
            var state = core.FindNeighbour(link.Peer) switch
            {
                _ when link.Kind == LinkKind.Relay => "relayed",
                { Exchange: ExchangeState.Behind } => "slower",
                { Exchange: ExchangeState.Distrusted } => "distrusted",
                { Path: NeighbourPath.Direct } => "direct",
                _ => "idle",
            };
            json += $"{(json.Length > 0 ? "," : "")}{{\"id\":\"{link.Peer}\",\"state\":\"{state}\"}}";
        }

        return json;
    }

    private void Add(PeerId player, Position position)
    {
        var body = _records.Add(RecordType.Person, 0, IdBytes + PositionBytes);
        MemoryMarshal.Write(body, player);
        MemoryMarshal.Write(body[IdBytes..], position.RawX);
        MemoryMarshal.Write(body[(IdBytes + 4)..], position.RawY);
        MemoryMarshal.Write(body[(IdBytes + 8)..], position.RawZ);
    }

    private void AddRows(Replica replica, int rowsMax)
    {
        foreach (var table in core.Cache.Db.Tables)
        {
            var index = Array.IndexOf(tables, table.Definition.Name);
            if (index < 0 || table.Definition.SmoothFields.Count == 0)
                continue;
            foreach (var row in replica.ConfirmedRows(table))
            {
                if (rowsMax-- <= 0)
                    return;
                table.WriteRow(row, _records.Add(RecordType.Row, index, table.RowSizeMax(row)));
            }
        }
    }
}
