namespace Egregore.Simulator;

/// <summary>A marked value, which the checker finds in any bytes. It names the player who may receive it.</summary>
internal static class Secret
{
    public const string Mark = "secret-for-";
    public const string NewsMark = "news-at-";
    public const int NewsDigits = 16;

    /// <param name="reader">The default value for nobody.</param>
    /// <param name="token">The call that has made it.</param>
    public static string For(PeerId reader, long token) => FormattableString.Invariant($"{Mark}{reader}-{token}");

    /// <summary>A public value, which a delayed spectator must not get soon after this time.</summary>
    public static string NewsAt(long ms) => FormattableString.Invariant($"{NewsMark}{ms:D16}");
}

/// <summary>Tells everybody something, in a row and in an event.</summary>
internal sealed partial class Press : GameSystem
{
    [Table]
    public partial record Bulletin([Key] PeerId Author, string Text);

    [Event]
    public partial record Headline(string Text);

    [Reducer]
    private static void Announce(ReducerContext ctx, long token, string text)
    {
        Economy.Record(ctx, token);
        Bulletins.Put(new Bulletin(ctx.Sender, text));
        ctx.Emit(new Headline(text));
    }
}

/// <summary>Every way of hiding a value from other players.</summary>
internal sealed partial class Secrets : GameSystem
{
    [Table]
    public partial record Card([Key] long Token, [Owner, Index] PeerId Player, string Face, [Private] string Back);

    [Table(Private = true)]
    public partial record Vault([Key] PeerId Player, string Code);

    /// <summary>Only its author's confidant sees it.</summary>
    [Table]
    public partial record Letter([Key] PeerId Author, string Text);

    [Table]
    public partial record Confidant([Key] PeerId Author, PeerId Reader);

    /// <summary>Only its player's team sees it.</summary>
    [Table]
    public partial record Briefing([Key] PeerId Player, string Text);

    /// <summary>A method selects it for its player.</summary>
    [Table]
    public partial record Rumour([Key] PeerId Player, string Text);

    [Event]
    public partial record Whisper(string Text);

    /// <summary>A secret has one reader, so each team has one player. Some players have none.</summary>
    public static int? TeamOf(PeerId player) => player.High % 4 == 0 ? null : (int)(player.Low ^ player.High);

    [Visibility]
    private static bool Sees(int team, Briefing briefing) => TeamOf(briefing.Player) == team;

    [Visibility]
    private static IEnumerable<Rumour> SeenBy(ReducerContext ctx, PeerId viewer) =>
        Rumours.Rows.Where(rumour => rumour.Player == viewer);

    [Visibility]
    private static bool Sees(PeerId viewer, Letter letter) => Confidants.Find(letter.Author)?.Reader == viewer;

    [Reducer]
    private static string Deal(ReducerContext ctx, long token, PeerId player)
    {
        Economy.Record(ctx, token);
        Cards.Insert(new Card(token, player, Secret.For(player, token), Secret.For(default, token)));
        Vaults.Put(new Vault(player, Secret.For(default, token)));
        Briefings.Put(new Briefing(player, Secret.For(player, token)));
        Rumours.Put(new Rumour(player, Secret.For(player, token)));
        ctx.Emit(new Whisper(Secret.For(player, token)), to: player);
        return Secret.For(ctx.Sender, token);
    }

    [Reducer]
    private static void Pass(ReducerContext ctx, long token, long cardToken, PeerId player)
    {
        var card = Cards.Find(cardToken) ?? throw ctx.Reject("There is no such card.");
        Economy.Record(ctx, token);
        Cards.Put(card with { Player = player, Face = Secret.For(player, token) });
    }

    [Reducer]
    private static void Confide(ReducerContext ctx, long token, PeerId reader)
    {
        Economy.Record(ctx, token);
        Confidants.Put(new Confidant(ctx.Sender, reader));
        Letters.Put(new Letter(ctx.Sender, Secret.For(reader, token)));
    }
}

/// <summary>Rows that go to a player's viewers.</summary>
internal sealed partial class Badges : GameSystem
{
    [Table(Name = "Worn")]
    public partial record Badge([Key, Nearby] PeerId Player, string Text);

    public bool HasFog { get; init; }

    protected override void OnJoin(ReducerContext ctx) => Wear(ctx.Sender, token: 0);

    [Reducer]
    private void Shine(ReducerContext ctx, long token)
    {
        Economy.Record(ctx, token);
        Wear(ctx.Sender, token);
    }

    private void Wear(PeerId player, long token)
    {
        var isSecret = HasFog && MatrixGame.IsCloaked(player);
        Worn.Put(new Badge(player, isSecret ? Secret.For(player, token) : FormattableString.Invariant($"{token}")));
    }
}
