namespace Egregore.Npcs;

/// <summary>
/// Makes a <c>void</c> method of a game a command of its dialogs: <c>void GiveItem(ReducerContext ctx, string item)</c>
/// is <c>&lt;&lt;give_item sword&gt;&gt;</c>. Players cannot call it.
/// </summary>
/// <remarks>
/// It runs in the transaction of the player's choice, with that player as <c>ctx.Sender</c>. If it rejects, the whole
/// choice is rolled back, and the player can choose again. Its other parameters are <c>bool</c>, <c>string</c>,
/// <c>int</c>, <c>long</c>, <c>double</c> or enums, and may be optional.
/// </remarks>
[AttributeUsage(AttributeTargets.Method)]
public sealed class YarnCommandAttribute : Attribute;

/// <summary>
/// Makes a method of a game a function of its dialogs: <c>bool HasItem(ReducerContext ctx, string item)</c> is
/// <c>has_item("sword")</c>. Its parameters and its result have the types of a
/// <see cref="YarnCommandAttribute">command's</see> parameters.
/// </summary>
/// <remarks>It should only read, because the condition of an option runs again when the option is chosen.</remarks>
[AttributeUsage(AttributeTargets.Method)]
public sealed class YarnFunctionAttribute : Attribute;
