using System.ComponentModel;
using System.Numerics;
using Egregore.Internal;
using Egregore.Physics.Journal;
using Egregore.Protocol;
using Egregore.World;

namespace Egregore.Physics.Internal;

/// <summary>A table whose rows are rigid bodies, for code that does not know their type.</summary>
/// <remarks>
/// In a replicated world, a browser may join before it has created the game's modules. So all that it needs there comes
/// from the tables and the motion, and nothing from the <see cref="PhysicsModule"/>.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class BodyTable : IRegisteringExtension
{
    public const string MoveReducer = "$move_bodies";
    public const string ContactReducer = "$body_contact";
    public const float RotationOne = 16_384;

    internal const int DynamicSideMax = 8;

    private const string StepReducer = "$step_bodies";
    private const int KinematicSideMax = 32;

    public abstract string Name { get; }

    public abstract bool HasContactMethod { get; }

    public abstract RigidBody BodyOf(object row);

    public abstract object With(object row, in RigidBody body);

    public abstract byte[] KeyOf(object row);

    public abstract byte[] BytesOf(object row);

    /// <summary>Whether a row belongs to the zone of a database.</summary>
    public abstract bool IsLocal(Database db, object row);

    internal abstract TableDefinition Definition { get; }

    internal abstract object BoxedKeyOf(object row);

    /// <summary>Gives a row another body, or deletes it.</summary>
    internal abstract void Write(ReducerContext ctx, object row, in RigidBody body, bool isDeleted);

    public void Attach(Database db)
    {
        if (db.Obstacles is not null)
            return;
        var index = new BodyIndex(db);
        db.Obstacles = index;
        db.RowChanged += index.OnChange;
    }

    public void Validate(Database db, object row, bool isNew)
    {
        if (isNew && db.Obstacles is BodyIndex index && index.Count >= index.CountMax)
        {
            throw new InvalidOperationException(
                $"The table {Name} cannot add a body, because the world already has {index.Count}. Delete the bodies "
                    + "that are no longer needed"
                    + (db.Definition.IsRollback ? "." : ", or raise CascadeOptions.BodiesMax.")
            );
        }

        var body = BodyOf(row);
        var sideMax = body.IsDynamic ? DynamicSideMax : KinematicSideMax;
        var level = db.Definition.Modules.Count == 0 ? null : ((BodyIndex)db.Obstacles!).Surroundings.Level;
        if ((level is null ? body.FindProblem(sideMax) : level.FindProblem(body, sideMax)) is { } problem)
            throw new ArgumentException($"A body in the table {Name} is invalid: {problem}.");
    }

    public void Complete(WorldBuilder world, IMotionRules motion, IReadOnlyList<object>? modules)
    {
        RequireModule(world, Definition, nameof(RigidBody), modules);
        // Players who cannot move would only ever get the bodies near the origin.
        if (world.HasZones || motion is not Still)
            AddCells(motion.IsFlat);
        if (world.HasReducer(MoveReducer))
            return;
        (motion as ICollidingMotion)?.ExpectObstacles();
        if (world.IsRollback)
        {
            // Only a replica steps bodies.
            Rapier.LoadInClients(world, levelWithout: PredictionLevel.Own);
            world.Simulate(StepReducer, static ctx => ((BodyIndex)ctx.Db.Obstacles!).Step.Run(ctx));
        }

        world.SystemReducer<BodyMoves>(MoveReducer, static (ctx, moves) =>
        {
            Find(ctx, moves.TableName).Move(ctx, moves);
            return null;
        });
        world.SystemReducer<BodyContact>(ContactReducer, static (ctx, contact) =>
        {
            var name = contact.OtherTableName;
            var other = string.IsNullOrEmpty(name) ? null : Find(ctx, name).Newest(ctx, contact.OtherRow.Span);
            var player = new PeerId(contact.PlayerHigh, contact.PlayerLow);
            Find(ctx, contact.TableName)
                .Notify(
                    ctx,
                    contact.Key.Span,
                    new Contact(other, player.IsNone ? null : player, contact.Speed, Read(contact.Normal))
                );
            return null;
        });
    }

    /// <summary>The call of a body's contact method. A wall has neither a body nor a player.</summary>
    public static ReducerCall ContactCall(
        TrackedBody body,
        TrackedBody? other,
        PeerId player,
        float speed,
        Position normal
    ) =>
        new(
            ContactReducer,
            new BodyContact
            {
                TableName = body.Kind.Name,
                Key = body.Kind.KeyOf(body.Row),
                OtherTableName = other?.Kind.Name ?? "",
                OtherRow = other?.Kind.BytesOf(other.Row),
                PlayerHigh = player.High,
                PlayerLow = player.Low,
                Speed = speed,
                Normal = new(normal.RawX, normal.RawY, normal.RawZ),
            }.ToArray()
        );

    internal static void RequireModule(
        WorldBuilder world,
        TableDefinition table,
        string field,
        IReadOnlyList<object>? modules
    )
    {
        if (modules?.Any(module => module is PhysicsModule) == false)
        {
            throw new ArgumentException(
                $"The table {table.Name} has a {field}: add new PhysicsModule() to Game.Modules."
            );
        }
        if (world.IsRollback && table.IsPrivate)
        {
            throw new ArgumentException(
                $"Clients of a rollback room simulate every {field}, so the table {table.Name} cannot be hidden."
            );
        }
    }

    /// <summary>A body after a move.</summary>
    public static RigidBody Moved(in RigidBody body, in BodyMove move, long atMs)
    {
        var rotation = new Quaternion(
            move.RotationX / RotationOne,
            move.RotationY / RotationOne,
            move.RotationZ / RotationOne,
            move.RotationW / RotationOne
        );
        if (move.Kind == MoveKind.Woken)
            return body.With(body.At, body.Rotation, Read(move.Velocity), Read(move.Spin), isAsleep: false);
        // Frames that catch up are written in the same millisecond, and each needs a later time.
        var sinceMs = Math.Max(atMs, Math.Min(body.MovedAtMs, atMs + 1_000) + 1);
        return body.With(
            Read(move.At),
            rotation,
            Read(move.Velocity),
            Read(move.Spin),
            move.Kind == MoveKind.Slept
        ) with
        {
            MovedAtMs = sinceMs,
        };
    }

    /// <summary>Puts each row into the cell of its body, unless the game has given rows a cell.</summary>
    protected abstract void AddCells(bool isFlat);

    protected abstract void Move(ReducerContext ctx, BodyMoves moves);

    protected abstract object? Newest(ReducerContext ctx, ReadOnlySpan<byte> row);

    protected abstract void Notify(ReducerContext ctx, ReadOnlySpan<byte> key, Contact contact);

    private static Position Read(RawVector raw) => Position.FromRaw(raw.X, raw.Y, raw.Z);

    private static BodyTable Find(ReducerContext ctx, string name) =>
        ctx.Db.Find(name)?.Definition.Extension as BodyTable ?? throw ctx.Reject($"The table {name} has no bodies.");
}

internal sealed class BodyTable<TRow, TKey>(
    TableDefinition<TRow, TKey> table,
    Func<TRow, RigidBody> bodyOf,
    Func<TRow, RigidBody, TRow> with,
    Action<ReducerContext, TRow, Contact>? onContact
) : BodyTable
    where TRow : class, IFlatTable<TRow>
    where TKey : notnull
{
    public override string Name => table.Name;

    public override bool HasContactMethod => onContact is not null;

    public override RigidBody BodyOf(object row) => bodyOf((TRow)row);

    public override object With(object row, in RigidBody body) => with((TRow)row, body);

    public override byte[] KeyOf(object row)
    {
        var key = table.Key((TRow)row);
        var bytes = new byte[table.Codec.SizeBytes(key)];
        Array.Resize(ref bytes, table.Codec.Write(key, bytes));
        return bytes;
    }

    public override byte[] BytesOf(object row) => ((TRow)row).ToArray();

    public override bool IsLocal(Database db, object row) => db.Table(table).IsLocal((TRow)row);

    internal override TableDefinition Definition => table;

    internal override object BoxedKeyOf(object row) => table.Key((TRow)row);

    internal override void Write(ReducerContext ctx, object row, in RigidBody body, bool isDeleted)
    {
        if (isDeleted)
            ctx.Db.Table(table).Delete(table.Key((TRow)row));
        else
            ctx.Db.Table(table).Put(with((TRow)row, body));
    }

    protected override void AddCells(bool isFlat)
    {
        if (!table.HasCells)
            table.Cell(row => Cell.Of(bodyOf(row).At, isFlat));
    }

    protected override void Move(ReducerContext ctx, BodyMoves moves)
    {
        var rows = ctx.Db.Table(table);
        var keys = moves.Keys.Span;
        foreach (var move in moves.Moves)
        {
            if (table.Codec.TryRead(keys[..move.KeyBytes], out var key) && rows.Find(key) is { } row)
            {
                if (move.Kind == MoveKind.Removed)
                    rows.Delete(key);
                else
                    rows.Put(with(row, Moved(bodyOf(row), move, moves.AtMs)));
            }

            keys = keys[move.KeyBytes..];
        }
    }

    protected override object? Newest(ReducerContext ctx, ReadOnlySpan<byte> row) =>
        TRow.TryRead(row, out var last) == VerifyError.None ? ctx.Db.Table(table).Find(table.Key(last!)) ?? last : null;

    protected override void Notify(ReducerContext ctx, ReadOnlySpan<byte> key, Contact contact)
    {
        if (table.Codec.TryRead(key, out var read) && ctx.Db.Table(table).Find(read) is { } row)
            onContact?.Invoke(ctx, row, contact);
    }
}
