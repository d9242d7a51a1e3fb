using Egregore.SharedState;

namespace Egregore.Accounts.Tests;

/// <summary>Members win points, and moderators clear them and see everybody's notes.</summary>
public sealed partial class Club : Game
{
    [Table]
    public partial record Member([Key] PeerId Player, int Wins, bool CameAsGuest);

    [Table]
    public partial record Note([Key, Owner] PeerId Player, string Text);

    [Table(Scope = Scope.Account)]
    public partial record Profile([Key, Owner] PeerId Player, string Motto);

    public AccountsModule Rules { get; init; } = new();

    public int Zones { get; init; }

    public override IReadOnlyList<Module> Modules => [Rules, new SharedStateModule()];

    public override int ZoneCells => Zones;

    protected override IMotion Motion =>
        new TopDown
        {
            Speed = 60,
            Width = Zones > 0 ? 512 : 16,
            Height = 16,
        };

    protected override void OnJoin(ReducerContext ctx) =>
        Members.Put(new(ctx.Sender, Members.Find(ctx.Sender)?.Wins ?? 0, ctx.Account.IsGuest));

    [Visibility]
    private static bool Sees(PeerId viewer, Note note) =>
        ReducerContext.Current.AccountOf(viewer).Roles.Contains("moderator");

    [Reducer]
    private int Win(ReducerContext ctx)
    {
        var member = Members.Find(ctx.Sender)!;
        Members.Put(member with { Wins = member.Wins + 1 });
        return member.Wins + 1;
    }

    [Reducer]
    private void Write(ReducerContext ctx, string text) => Notes.Put(new(ctx.Sender, text));

    /// <summary>Returns the previous motto.</summary>
    [Reducer]
    private string SetMotto(ReducerContext ctx, string motto)
    {
        var before = Profiles.Find(ctx.Sender)?.Motto ?? "";
        Profiles.Put(new(ctx.Sender, motto));
        return before;
    }

    [Reducer]
    private string Describe(ReducerContext ctx) => string.Join(' ', [.. ctx.Account.Providers, .. ctx.Account.Roles]);

    [Reducer(Role = "moderator", Predicted = true)]
    private void Clear(ReducerContext ctx, PeerId player) => Members.Put(Members.Find(player)! with { Wins = 0 });

    [Reducer(Role = "moderator")]
    private void Expel(ReducerContext ctx, PeerId player) => ctx.Ban(player, 60, "Be kind.");
}
