namespace Egregore.Content.Words;

/// <summary>Names and words that all themes share.</summary>
internal static class PeopleWords
{
    public static readonly Lexicon Lists = new(
        """
        place: the {place front} {place back}
        surname: {surname front}{surname back}
        she: Mira, Anneke, Tilda, Sabeth, Ysolde, Runa, Corin, Maude, Ines, Petra, Odile, Wenna, Kaya, Brida, Linnet
        she: Zora
        he: Tobin, Anselm, Joren, Emeric, Radu, Oswin, Pell, Hanno, Matthis, Caspar, Ivo, Brann, Leif, Darian, Osk, Wat
        first: {she}, {he}
        role: baker, ferry keeper, blacksmith, schoolteacher, innkeeper, basket weaver, beekeeper, gravedigger
        role: judge, cook
        role: cartwright, bell-ringer, rat-catcher, tailor, retired captain, tax collector, apothecary, candlemaker
        """
    );
}
