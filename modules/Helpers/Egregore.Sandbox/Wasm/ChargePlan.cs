namespace Egregore.Sandbox.Wasm;

/// <summary>
/// Places the fuel charges of one function. A call that returns has paid exactly for the instructions that it executed,
/// with as few charges as the control flow allows.
/// </summary>
/// <remarks>
/// Instructions that execute equally often share one charge, before the first of them:
/// <list type="bullet">
/// <item>Code after a block, loop or <c>if</c> joins the code before it, unless an inner branch skips it.</item>
/// <item>The cost that both arms of an <c>if</c> have in common is charged before it.</item>
/// <item>If only unconditional branches repeat a loop (a <c>while</c> loop), its head is charged at those branches and
/// before the loop, so that an iteration has one charge.</item>
/// </list>
/// No loop is free: each iteration executes a branch, whose weight is positive and is charged in that iteration.
/// </remarks>
internal sealed class ChargePlan
{
    /// <summary>The loop index of code outside all loops.</summary>
    public const int NoLoop = -1;

    /// <summary>The limit of nested blocks, which bounds an engine's compilation time.</summary>
    private const int NestingMax = 1_000;

    /// <summary>The charge index of unreachable code.</summary>
    private const int Dead = -1;
    private const int NoBranch = int.MaxValue;

    private readonly List<Charge> _charges = [];
    private readonly List<Loop> _loops = [];
    private readonly List<Frame> _frames = [];
    private int _current;
    private int _loop = NoLoop;

    /// <summary>The charges in code order. Some have a cost of 0.</summary>
    public IReadOnlyList<Charge> Charges => _charges;

    /// <summary>The loops in code order.</summary>
    public IReadOnlyList<Loop> Loops => _loops;

    /// <summary>Whether the function calls another, or itself.</summary>
    public bool HasCalls { get; private set; }

    /// <summary>Reads a valid function's instructions.</summary>
    /// <param name="module">The module's bytes.</param>
    /// <param name="code">The instructions with the closing <c>end</c>.</param>
    /// <param name="entryCost">The cost of entering the function.</param>
    public void Read(ReadOnlySpan<byte> module, Slice code, long entryCost)
    {
        _charges.Clear();
        _loops.Clear();
        _frames.Clear();
        HasCalls = false;
        _loop = NoLoop;
        var instructions = new InstructionReader(module, code.Start, code.End);
        _current = NewCharge(code.Start);
        Pay(entryCost);
        Push(OpCode.Block);
        while (!instructions.AtEnd)
        {
            instructions.Read();
            Pay(FuelCost.Of(instructions.Op));
            Step(ref instructions);
            if (_frames.Count > NestingMax)
                throw new KernelRefusedException($"the module nests more than {NestingMax} blocks");
        }
    }

    private void Step(ref InstructionReader instruction)
    {
        switch (instruction.Op)
        {
            case OpCode.Block:
                Push(OpCode.Block);
                break;
            case OpCode.Loop:
                _loops.Add(new Loop { Parent = _loop });
                Push(OpCode.Loop);
                _loop = _loops.Count - 1;
                _current = Successor(instruction.Position);
                _frames[^1].Arm = _current;
                break;
            case OpCode.If:
                Push(OpCode.If);
                _current = Successor(instruction.Position);
                _frames[^1].Arm = _current;
                break;
            case OpCode.Else:
                _current = _frames[^1].Before == Dead ? Dead : NewCharge(instruction.Position);
                _frames[^1].ElseArm = _current;
                break;
            case OpCode.End:
                Pop(instruction.Position);
                break;
            case OpCode.Br:
                Branch(instruction.Labels[0], conditional: false);
                _current = Dead;
                break;
            case OpCode.BrIf:
                Branch(instruction.Labels[0], conditional: true);
                _current = Successor(instruction.Position);
                break;
            case OpCode.BrTable:
                foreach (var label in instruction.Labels)
                    Branch(label, conditional: true);
                _current = Dead;
                break;
            case OpCode.Return:
                Branch((uint)_frames.Count - 1, conditional: false);
                _current = Dead;
                break;
            case OpCode.Unreachable:
                _current = Dead;
                break;
            case OpCode.Call or OpCode.CallIndirect:
                HasCalls = true;
                if (_loop != NoLoop)
                    _loops[_loop].HasCalls = true;
                break;
        }
    }

    private void Pay(long cost)
    {
        if (_current != Dead)
            _charges[_current].Cost += cost;
    }

    private int NewCharge(int position)
    {
        _charges.Add(new Charge { Position = position, Loop = _loop });
        return _charges.Count - 1;
    }

    private int Successor(int position) => _current == Dead ? Dead : NewCharge(position);

    private void Push(OpCode kind) =>
        _frames.Add(
            new Frame
            {
                Kind = kind,
                Before = _current,
                Arm = Dead,
                ElseArm = Dead,
                OuterLoop = _loop,
            }
        );

    private void Branch(uint label, bool conditional)
    {
        if (_current == Dead)
            return;
        var target = _frames.Count - 1 - (int)label;
        _frames[^1].OutermostTarget = Math.Min(_frames[^1].OutermostTarget, target);
        var frame = _frames[target];
        if (frame.Kind != OpCode.Loop)
            return;
        if (conditional || _current == frame.Arm)
            frame.PaysAtHead = true;
        else
            frame.BackEdges.Add(_current);
    }

    private void Pop(int position)
    {
        var frame = _frames[^1];
        _frames.RemoveAt(_frames.Count - 1);
        if (_frames.Count == 0)
            return;
        if (frame.Kind == OpCode.Loop)
        {
            var calls = _loops[_loop].HasCalls;
            _loop = frame.OuterLoop;
            if (calls && _loop != NoLoop)
                _loops[_loop].HasCalls = true;
        }

        _frames[^1].OutermostTarget = Math.Min(_frames[^1].OutermostTarget, frame.OutermostTarget);
        if (frame.Before == Dead)
        {
            _current = Dead;
            return;
        }

        if (frame.Kind == OpCode.Loop)
            MoveHead(frame);
        if (frame.Kind == OpCode.If && frame.ElseArm != Dead)
            MoveShared(frame);
        var left = frame.OutermostTarget < _frames.Count;
        _current = left ? NewCharge(position) : frame.Before;
    }

    private void MoveHead(Frame frame)
    {
        if (frame.PaysAtHead)
            return;
        var cost = _charges[frame.Arm].Cost;
        _charges[frame.Arm].Cost = 0;
        _charges[frame.Before].Cost += cost;
        foreach (var edge in frame.BackEdges)
            _charges[edge].Cost += cost;
    }

    private void MoveShared(Frame frame)
    {
        var cost = Math.Min(_charges[frame.Arm].Cost, _charges[frame.ElseArm].Cost);
        _charges[frame.Before].Cost += cost;
        _charges[frame.Arm].Cost -= cost;
        _charges[frame.ElseArm].Cost -= cost;
    }

    internal sealed class Charge
    {
        /// <summary>The offset of the instruction that it precedes.</summary>
        public required int Position { get; init; }

        /// <summary>The innermost enclosing loop, or <see cref="NoLoop"/>.</summary>
        public required int Loop { get; init; }

        public long Cost { get; set; }
    }

    internal sealed class Loop
    {
        /// <summary>The enclosing loop, or <see cref="NoLoop"/>.</summary>
        public required int Parent { get; init; }

        public bool HasCalls { get; set; }
    }

    /// <summary>An open block, loop or <c>if</c>. The first frame is the function itself.</summary>
    private sealed class Frame
    {
        public required OpCode Kind { get; init; }

        /// <summary>The charge of the code before it.</summary>
        public required int Before { get; init; }

        public required int OuterLoop { get; init; }

        /// <summary>The charge at a loop's head, or of the first arm of an <c>if</c>.</summary>
        public required int Arm { get; set; }

        public required int ElseArm { get; set; }

        /// <summary>The outermost frame that a branch from inside goes to.</summary>
        public int OutermostTarget { get; set; } = NoBranch;

        /// <summary>Whether a loop is repeated by a conditional branch, or directly from its head.</summary>
        public bool PaysAtHead { get; set; }

        /// <summary>The charges of the code that ends in an unconditional branch to the loop.</summary>
        public List<int> BackEdges { get; } = [];
    }
}
