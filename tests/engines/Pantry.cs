using System.Runtime.InteropServices;
using Egregore.Modules;

/// <summary>A game with every kind of type and member, and with names that C or the bindings use themselves.</summary>
public sealed partial class Pantry : Game
{
    private static readonly TopDown Crawling = new();

    public enum Taste : sbyte
    {
        Sour = -1,
        Plain,
        Sweet,
    }

    [Flags]
    public enum Marks : ulong
    {
        None,
        Last = 1UL << 63,
    }

    public readonly record struct Lid(bool IsOn, double Width, Taste Taste, Position At);

    [Table]
    public partial record Jar(
        [Key] string Label,
        bool Register,
        long Serial,
        float Weight,
        Marks Marks,
        Lid Lid,
        Lid? Spare,
        int? Year,
        PeerId Owner,
        ReadOnlyMemory<byte> Photo,
        ImmutableArray<string> Notes,
        ImmutableArray<Lid> Lids
    );

    [Table]
    private partial record Player([Key] Cell Place, int Default);

    [Table(Durable = false)]
    public partial record Moth([Key] int Id, [Smooth] float X);

    [Table(Private = true)]
    public partial record Recipe([Key] int Id, string Text);

    [Table(Scope = Scope.Account)]
    public partial record Cook([Key] PeerId Who, [Ranked] int Stars);

    [Table]
    public partial record Ant([Key] int Id, [Controlled] PeerId Rider, [Smooth] Body Body);

    [Event]
    public partial record Stored(string Label, Taste? Taste);

    public partial record Rules(string Title = "Larder", int Shelves = 3);

    public partial record Door(string Title);

    [StructLayout(LayoutKind.Sequential, Pack = 1)]
    public readonly record struct Cart(byte Gear, int RawX, [Smooth] int Wheel);

    [StructLayout(LayoutKind.Sequential, Pack = 1)]
    public readonly record struct Pedal(byte Gear, short Push, Grip Grip);

    public readonly record struct Grip(bool IsTight, DayOfWeek Day, System.Numerics.Vector2 Lean);

    public override int SpectatorsMax => 1;

    public override int LocalPlayersMax => 2;

    public override int SaveSlots => 2;

    public override bool AllowsSaveFiles => true;

    public override IReadOnlyList<Module> Modules => [new EchoModule()];

    protected override IMotion Motion => new Rolling();

    protected override string? OnChat(ReducerContext ctx, string text) => text + "!";

    private void OnCreate(ReducerContext ctx, Rules rules)
    {
        Recipes.Put(new(0, rules.Title));
        Recipes.Put(new(1, "known to the server: rule"));
        Players.Put(new(new Cell(1, -2), rules.Shelves));
    }

    protected override void OnJoin(ReducerContext ctx) => Ants.Put(new(1, ctx.Sender, default));

    [Step]
    private static Ant Crawl(Ant ant, Pedal pedal) => ant with { Body = Crawling.Step(ant.Body, Stick.Of(1, 0)) };

    [RoomListing]
    private Door? Describe() => Recipes.Find(0) is { } recipe ? new(recipe.Text) : null;

    [Reducer]
    private ImmutableArray<string> Store(
        ReducerContext ctx,
        string label,
        long client,
        Marks marks,
        Lid lid,
        Lid? spare,
        int? year,
        ReadOnlyMemory<byte> photo,
        ImmutableArray<string> notes
    )
    {
        if (label == "")
            throw ctx.Reject("A jar needs a label.");
        Jars.Put(new(label, true, client, 0.5f, marks, lid, spare, year, ctx.Sender, photo, notes, [default, lid]));
        Cooks.Put(new(ctx.Sender, 4));
        ctx.Emit(new Stored(label, lid.Taste));
        return [.. notes, label];
    }

    [Reducer(Predicted = true)]
    private void Eat(ReducerContext ctx, string label)
    {
        if (!Jars.Delete(label))
            throw ctx.Reject("known to clients");
    }

    [Reducer]
    private void Misbehave(ReducerContext ctx) => ctx.Kick(ctx.Sender, "Out of my pantry.");

    [Reducer]
    private void Preserve(ReducerContext ctx) => ctx.Save(1, "Winter");

    [Reducer(EveryMs = 50)]
    private void Flutter(ReducerContext ctx) => Moths.Put(new(1, (Moths.Find(1)?.X ?? 0) + 1));

    [Effect]
    private Task Order(EffectContext ctx) => ctx.Http.PostAsJsonAsync(ctx.Config["known to the server: effect"], 1);

    /// <summary>Throws a NullReferenceException, which starts as a signal, for an unknown label.</summary>
    [Query]
    private int? YearOf(string label) => Jars.Find(label)!.Year;

    [Query]
    private int Spin()
    {
        while (true) { }
    }

    private sealed class Rolling : Motion<Cart, Pedal>
    {
        protected override double ReachPerTick => 1;

        protected override Cart Start(PeerId peer) => default;

        protected override Cart Step(Cart cart, Pedal pedal) =>
            new(pedal.Gear, cart.RawX + (16 * Math.Sign(pedal.Push)), cart.Wheel + (1_000 * Math.Sign(pedal.Push)));

        protected override Position Position(in Cart cart) => Egregore.Position.FromRaw(cart.RawX, 0, 0);
    }
}

public sealed partial class EchoModule : Module
{
    [Table(Name = "EchoJars")]
    public partial record Jar([Key] int Id);

    public override WorldModule CreateWorld(IWorldModuleContext world) => new Echo(world);

    public override ClientModule CreateClient() => new Mirror();

    private sealed class Mirror : ClientModule
    {
        public override byte[] HandleRequest(ReadOnlySpan<byte> request)
        {
            Context.Emit(request);
            return [.. request, .. request];
        }
    }

    private sealed class Echo(IWorldModuleContext world) : WorldModule
    {
        public override void Receive(PeerId player, ReadOnlySpan<byte> message, long nowMs) =>
            world.Send(player, message);
    }
}
