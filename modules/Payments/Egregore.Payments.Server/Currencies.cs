namespace Egregore.Payments.Server;

/// <summary>ISO 4217's currencies, with decimals as Stripe counts them (https://docs.stripe.com/currencies).</summary>
internal static class Currencies
{
    private const string NoDecimals = "bif clp djf gnf jpy kmf krw mga pyg rwf vnd vuv xaf xof xpf";
    private const string ThreeDecimals = "bhd iqd jod kwd lyd omr tnd";
    private const string TwoDecimals =
        "aed afn all amd ang aoa ars aud awg azn bam bbd bdt bgn bmd bnd bob brl bsd btn bwp byn bzd cad cdf chf cny "
        + "cop crc cup cve czk dkk dop dzd egp ern etb eur fjd fkp gbp gel ghs gip gmd gtq gyd hkd hnl htg huf idr "
        + "ils inr irr isk jmd kes kgs khr kpw kyd kzt lak lbp lkr lrd lsl mad mdl mkd mmk mnt mop mru mur mvr mwk "
        + "mxn myr mzn nad ngn nio nok npr nzd pab pen pgk php pkr pln qar ron rsd rub sar sbd scr sdg sek sgd shp "
        + "sle sos srd ssp stn svc syp szl thb tjs tmt top try ttd twd tzs uah ugx usd uyu uzs ved ves wst xcd xcg "
        + "yer zar zmw zwg";

    public static bool IsKnown(string code) => CreditsPerUnit(code) > 0;

    /// <summary>An amount for players to read, as in <c>1 credit</c>.</summary>
    public static string Describe(long credits, string noun = "credit") =>
        $"{credits} {noun}{(credits == 1 ? "" : "s")}";

    /// <summary>The credits in one unit, such as 100 for a dollar; 0 for an unknown code.</summary>
    public static int CreditsPerUnit(string code) =>
        TwoDecimals.Split(' ').Contains(code) ? 100
        : NoDecimals.Split(' ').Contains(code) ? 1
        : ThreeDecimals.Split(' ').Contains(code) ? 1_000
        : 0;
}
