using Egregore.Wasm.Binary;

namespace Egregore.Wasm.Metering;

/// <summary>
/// Where one function pays and how much, so that a call that ends has paid the weight of each instruction that it
/// executed, no more and no less, by as few payments as the control flow allows.
/// </summary>
/// <remarks>
/// Instructions that are executed equally often share one payment, made where the first of them stands (a trap between
/// them finds the later ones paid):
/// <list type="bullet">
/// <item>Straight code, and what follows the end of a block, loop or <c>if</c> that no branch leaves for further out,
/// joins the code before it.</item>
/// <item>What both arms of an <c>if</c> pay at least is paid before it.</item>
/// <item>A loop that is only repeated by unconditional branches further down (the shape of <c>while</c>) pays for its
/// head there and before the loop, so that one turn pays once.</item>
/// </list>
/// A loop's every turn passes a branch, whose weight is not 0 and is paid in that turn: no loop is free.
/// </remarks>
internal sealed class ChargePlan
{
    private const int Dead = -1;
    private const int NoBranch = int.MaxValue;

    private readonly List<Charge> _charges = [];
    private readonly List<Loop> _loops = [];
    private readonly List<Frame> _frames = [];
    private int _current;
    private int _loop = -1;

    /// <summary>The payments by their place; a cost of 0 is none.</summary>
    public IReadOnlyList<Charge> Charges => _charges;

    /// <summary>The loops by their place.</summary>
    public IReadOnlyList<Loop> Loops => _loops;

    /// <summary>Whether the function calls another, or itself.</summary>
    public bool HasCalls { get; private set; }

    /// <summary>Reads a valid function's instructions.</summary>
    /// <param name="module">The module's bytes.</param>
    /// <param name="code">The instructions with the closing <c>end</c>.</param>
    /// <param name="entryCost">What the entry costs beside its instructions.</param>
    public void Read(ReadOnlySpan<byte> module, Slice code, long entryCost)
    {
        _charges.Clear();
        _loops.Clear();
        _frames.Clear();
        HasCalls = false;
        _loop = -1;
        var instructions = new InstructionReader(module, code.Start, code.End);
        _current = NewCharge(code.Start);
        Pay(entryCost);
        Push(OpCode.Block);
        while (!instructions.AtEnd)
        {
            instructions.Read();
            Pay(FuelCost.Of(instructions.Op));
            Step(ref instructions);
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
                _loops.Add(new Loop { Start = instruction.Start, Parent = _loop });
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
                Branch(instruction.Index, conditional: false);
                _current = Dead;
                break;
            case OpCode.BrIf:
                Branch(instruction.Index, conditional: true);
                _current = Successor(instruction.Position);
                break;
            case OpCode.BrTable:
                Branch(instruction.Index, conditional: true);
                var labels = instruction.Labels();
                for (var i = 0; i < instruction.LabelCount; i++)
                    Branch(labels.U32(), conditional: true);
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
                if (_loop >= 0)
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
        _frames[^1].LeastTarget = Math.Min(_frames[^1].LeastTarget, target);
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
            if (calls && _loop >= 0)
                _loops[_loop].HasCalls = true;
        }

        _frames[^1].LeastTarget = Math.Min(_frames[^1].LeastTarget, frame.LeastTarget);
        if (frame.Before == Dead)
        {
            _current = Dead;
            return;
        }

        if (frame.Kind == OpCode.Loop)
            MoveHead(frame);
        if (frame.Kind == OpCode.If && frame.ElseArm != Dead)
            MoveShared(frame);
        var left = frame.LeastTarget < _frames.Count;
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

    /// <summary>A payment.</summary>
    internal sealed class Charge
    {
        /// <summary>The offset of the instruction that it stands before.</summary>
        public required int Position { get; init; }

        /// <summary>The innermost loop around it, or -1.</summary>
        public required int Loop { get; init; }

        public long Cost { get; set; }
    }

    /// <summary>A loop.</summary>
    internal sealed class Loop
    {
        /// <summary>The offset of its instruction.</summary>
        public required int Start { get; init; }

        /// <summary>The loop around it, or -1.</summary>
        public required int Parent { get; init; }

        public bool HasCalls { get; set; }
    }

    /// <summary>An open block, loop or <c>if</c>; the function is the first.</summary>
    private sealed class Frame
    {
        public required OpCode Kind { get; init; }

        /// <summary>The payment of the code before it, or dead.</summary>
        public required int Before { get; init; }

        public required int OuterLoop { get; init; }

        /// <summary>The payment at a loop's head, or of the arm taken.</summary>
        public required int Arm { get; set; }

        public required int ElseArm { get; set; }

        /// <summary>The outermost frame that a branch from inside goes to.</summary>
        public int LeastTarget { get; set; } = NoBranch;

        /// <summary>
        /// Whether a loop is repeated by a branch that may also not be taken, or straight from its head.
        /// </summary>
        public bool PaysAtHead { get; set; }

        /// <summary>The payments of the code that ends in an unconditional branch to the loop.</summary>
        public List<int> BackEdges { get; } = [];
    }
}
