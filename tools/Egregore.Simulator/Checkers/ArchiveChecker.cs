using Egregore.Protocol;

namespace Egregore.Simulator.Checkers;

/// <summary>Checks <see cref="Property.Durability"/> for the rows that a deploy migrates.</summary>
internal static class ArchiveChecker
{
    public static Failure? Check(ServerRows server)
    {
        var problem = Wrong<FirstArchive.FirstAlbum>(row => FirstArchive.AlbumOf(row.Player, row.Token))
            ?? Wrong<FirstArchive.FirstBill>(row => FirstArchive.BillOf(row.Payer, row.Token))
            ?? Wrong<SecondArchive.SecondAlbum>(row => SecondArchive.AlbumOf(row.Player, row.Token))
            ?? Wrong<SecondArchive.SecondBill>(row => SecondArchive.BillOf(row.Payer, row.Token));
        if (problem is not null)
            return new(Property.Durability, "an archived row has changed", problem);

        // One call writes a row of each table.
        int[] counts =
        [
            server.Owned<FirstArchive.FirstAlbum>().Count + server.Owned<SecondArchive.SecondAlbum>().Count,
            server.Owned<FirstArchive.FirstBill>().Count + server.Owned<SecondArchive.SecondBill>().Count,
            server.Owned<FirstArchive.Label>().Count + server.Owned<SecondArchive.Sticker>().Count,
        ];
        return counts.Distinct().Count() == 1
            ? null
            : new(
                Property.Durability,
                "an archived row is lost",
                $"albums, bills, labels: {string.Join(", ", counts)}"
            );

        string? Wrong<TRow>(Func<TRow, TRow> expected)
            where TRow : class, IFlatTable<TRow> =>
            server
                .Owned<TRow>()
                .Where(one => !one.Row.Equals(expected(one.Row)))
                .Select(one => $"{one.Row} instead of {expected(one.Row)}")
                .FirstOrDefault();
    }
}
