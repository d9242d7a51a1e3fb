using Egregore.Content;
using Egregore.Npcs;
using Egregore.Payments;

namespace Egregore.Storage.Tests;

/// <summary>The game that has written <c>data-0.1.0.zip</c>. Do not change its tables or its rules.</summary>
public sealed partial class Homestead : Game
{
    public enum Crop : byte
    {
        Wheat,
        Barley,
    }

    [Table]
    public partial record Field(
        [Key(Auto = true)] int Id,
        PeerId Farmer,
        Crop Crop,
        Position At,
        int Luck,
        bool IsRipe
    );

    [Table(Private = true)]
    public partial record Diary([Key] int Page, string Text);

    [Table(Scope = Scope.Account)]
    public partial record Harvest([Key] PeerId Farmer, [Ranked] int Sacks);

    [Table(Scope = Scope.Account)]
    public partial record Tool([Key(Auto = true)] long Id, [Owner, Index] PeerId Farmer, string Kind);

    [Table(Scope = Scope.Game)]
    public partial record Price([Key] string Kind, int Gold);

    public override int SaveSlots => 1;

    public override bool AllowsSaveFiles => true;

    public override IReadOnlyList<Module> Modules =>
        [
            new PaymentsModule { Products = [new("barn", "A barn", Price: 200)] },
            new NpcsModule(new Scarecrow()),
            new ContentModule(),
        ];

    protected override IMotion Motion => new TopDown { Width = 40, Height = 40 };

    protected override void OnCreate(ReducerContext ctx) => ctx.Spawn<Scarecrow>("Straw", at: Position.At(5, 5));

    [Reducer]
    private void Travel(ReducerContext ctx, Position to) => ctx.Teleport(ctx.Sender, to);

    [Reducer]
    private void Sow(ReducerContext ctx, Crop crop)
    {
        var field = Fields.Insert(new(0, ctx.Sender, crop, ctx.Here, ctx.Random.Next(1_000), IsRipe: false));
        ctx.Schedule(Calls.Ripen(field.Id), ctx.WorldTimeMs + 86_400_000);
    }

    [Reducer(Internal = true)]
    private void Ripen(ReducerContext ctx, int id) => Fields.Put(Fields.Find(id)! with { IsRipe = true });

    [Reducer(Internal = true)]
    private void Note(ReducerContext ctx, int page, string text) => Diaries.Put(new(page, text));

    [Reducer(Internal = true)]
    private void Equip(ReducerContext ctx, PeerId farmer, string kind)
    {
        Harvests.Put(new(farmer, Sacks: 7));
        Prices.Put(new(kind, kind.Length));
        Tools.Insert(new(0, farmer, kind));
    }

    [Reducer]
    private void Save(ReducerContext ctx) => ctx.Save(0, "Spring");

    private sealed class Scarecrow : NpcKind;
}
