/// <summary>Wails in each tick until the server stops it, which cancels the wails that clients predicted.</summary>
public sealed partial class Siren : GameSystem
{
    [Table]
    public partial record Alarm([Key] int Pitch);

    [Event]
    public partial record Wail(int Pitch);

    protected override void OnTick(ReducerContext ctx)
    {
        foreach (var alarm in Alarms.Rows)
            ctx.Emit(new Wail(alarm.Pitch));
    }

    [Reducer]
    private void Toggle(ReducerContext ctx, int pitch)
    {
        if (!Alarms.Delete(pitch))
            Alarms.Put(new(pitch));
    }
}
