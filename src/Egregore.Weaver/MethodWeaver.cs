using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;
using static Egregore.Weaver.Instructions;
using static Mono.Cecil.Cil.Instruction;

namespace Egregore.Weaver;

/// <summary>
/// Adds the calls of <c>StepCounter</c> to one method. The inserted code leaves the evaluation stack as it was, and
/// belongs to the source line of the instruction that it precedes.
/// </summary>
internal sealed class MethodWeaver(MethodDefinition method, Counter counter, CallGraph graph)
{
    /// <summary>A loop counts in a local variable, which stays in a register, and reports this many at once.</summary>
    private const int IterationsPerReport = 32;

    private readonly MethodBody _body = method.Body;
    private readonly ILProcessor _il = method.Body.GetILProcessor();
    private readonly TypeSystem _types = method.Module.TypeSystem;
    private readonly SequencePoint[] _lines = [.. method.DebugInformation.SequencePoints.Where(line => !line.IsHidden)];

    /// <summary>For each original instruction that has code inserted before it: its copy after that code.</summary>
    private readonly Dictionary<Instruction, Instruction> _moved = [];

    public void Weave()
    {
        Instruction[] original = [.. _body.Instructions];
        // Inserted code can put a short branch out of range.
        _body.SimplifyMacros();
        if (method is { IsConstructor: true, IsStatic: true })
        {
            WeaveStaticConstructor(original);
        }
        else
        {
            WeaveMethod(original);
        }
        _body.OptimizeMacros();
    }

    private static bool JumpsBack(Instruction branch) => TargetsOf(branch).Any(to => to.Offset <= branch.Offset);

    private void WeaveMethod(Instruction[] original)
    {
        var loops = original
            .SelectMany(branch => TargetsOf(branch).Where(to => to.Offset <= branch.Offset).Select(to => (to, branch)))
            .DistinctBy(loop => loop.to)
            .ToArray();
        var returns = Array.FindAll(original, one => one.OpCode.Code == Code.Ret);
        var cleanUps = _body.ExceptionHandlers.Where(handler => MayLoopOrThrow(handler, original)).ToArray();
        var catches = _body
            .ExceptionHandlers.Where(one =>
                one.HandlerType is ExceptionHandlerType.Catch or ExceptionHandlerType.Filter
            )
            .ToArray();
        var hasDepth =
            catches.Length > 0 || graph.MayRecurse(method) || original.Any(one => one.OpCode.Code == Code.Localloc);
        var depth = hasDepth ? NewVariable(_types.Int32) : null;
        var iterations = loops.Length > 0 ? NewVariable(_types.Int32) : null;

        // Code that is inserted first runs first, so handlers and loops come before what their first instruction needs.
        foreach (var handler in cleanUps)
        {
            WeaveCleanUp(handler);
        }
        foreach (var handler in catches)
        {
            WeaveCatch(handler, depth!);
        }
        foreach (var (head, branch) in loops)
        {
            WeaveLoop(head, SiteOfLoop(head, branch), iterations!);
        }
        var targets = original.SelectMany(one => TargetsOf(Current(one))).ToHashSet();
        for (var i = 1; i < original.Length; i++)
        {
            WeaveAllocation(original[i], targets.Contains(original[i]) ? null : Current(original[i - 1]));
        }
        List<Instruction> entry = [];
        if (iterations is not null)
        {
            entry.AddRange([Create(OpCodes.Ldc_I4, 0), Create(OpCodes.Stloc, iterations)]);
            // Short loops in methods that call each other multiply, so the remaining count is reported on return too.
            foreach (var exit in returns)
            {
                var site = SiteOfLoop(loops[0].to, loops[0].branch);
                Before(exit, Create(OpCodes.Ldloc, iterations), site, counter.Call("Spend"));
            }
        }
        if (depth is not null)
        {
            entry.AddRange([Site(original[0]), counter.Call("Enter"), Create(OpCodes.Stloc, depth)]);
            Array.ForEach(returns, exit => Before(exit, Create(OpCodes.Ldloc, depth), counter.Call("Leave")));
        }
        else if (graph.IsCallback(method))
        {
            entry.AddRange([Create(OpCodes.Ldc_I4, 1), Site(original[0]), counter.Call("Spend")]);
        }
        AtEntry(entry);
    }

    private void WeaveStaticConstructor(Instruction[] original)
    {
        if (!original.Any(one => one.OpCode.FlowControl == FlowControl.Call))
        {
            return;
        }
        var (resume, exit) = (counter.Call("Resume"), Create(OpCodes.Ret));
        foreach (var instruction in original.Where(one => one.OpCode.Code == Code.Ret))
        {
            instruction.OpCode = OpCodes.Leave;
            instruction.Operand = exit;
        }
        _il.Append(resume);
        _il.Append(Create(OpCodes.Endfinally));
        _il.Append(exit);
        foreach (var handler in _body.ExceptionHandlers)
        {
            handler.HandlerEnd ??= resume;
        }
        _body.ExceptionHandlers.Add(
            new ExceptionHandler(ExceptionHandlerType.Finally)
            {
                TryStart = original[0],
                TryEnd = resume,
                HandlerStart = resume,
                HandlerEnd = exit,
            }
        );
        AtEntry([counter.Call("Suspend")]);
    }

    private void WeaveLoop(Instruction head, Instruction site, VariableDefinition iterations)
    {
        var end = Create(OpCodes.Nop);
        Before(
            head,
            Create(OpCodes.Ldloc, iterations),
            Create(OpCodes.Ldc_I4, 1),
            Create(OpCodes.Add),
            Create(OpCodes.Stloc, iterations),
            Create(OpCodes.Ldloc, iterations),
            Create(OpCodes.Ldc_I4, IterationsPerReport),
            Create(OpCodes.Blt, end),
            Create(OpCodes.Ldc_I4, 0),
            Create(OpCodes.Stloc, iterations),
            Create(OpCodes.Ldc_I4, IterationsPerReport),
            site,
            counter.Call("Spend"),
            end
        );
    }

    /// <summary>
    /// Gives the handler a filter that fails once the budget is exceeded. Rethrowing from the handler would not work:
    /// handlers run on top of the stack, so one in each level of a recursion would overflow it.
    /// </summary>
    private void WeaveCatch(ExceptionHandler handler, VariableDefinition depth)
    {
        var start = handler.HandlerStart;
        if (handler.HandlerType == ExceptionHandlerType.Filter)
        {
            var rest = Create(OpCodes.Nop);
            Before(
                handler.FilterStart,
                Create(OpCodes.Dup),
                counter.Call("Catches"),
                Create(OpCodes.Brtrue, rest),
                Create(OpCodes.Pop),
                Create(OpCodes.Ldc_I4, 0),
                Create(OpCodes.Br, start.Previous),
                rest
            );
        }
        else
        {
            var cast = Create(OpCodes.Castclass, handler.CatchType);
            Before(
                start,
                Create(OpCodes.Isinst, handler.CatchType),
                counter.Call("Catches"),
                Create(OpCodes.Endfilter),
                cast
            );
            handler.HandlerType = ExceptionHandlerType.Filter;
            handler.CatchType = null;
            handler.FilterStart = start;
            handler.HandlerStart = cast;
        }
        Before(start, Create(OpCodes.Ldloc, depth), Site(start), counter.Call("Caught"));
    }

    private void WeaveCleanUp(ExceptionHandler handler)
    {
        var rest = Create(OpCodes.Nop);
        Before(
            handler.HandlerStart,
            Site(handler.HandlerStart),
            counter.Call("CleansUp"),
            Create(OpCodes.Brtrue, rest),
            Create(OpCodes.Endfinally),
            rest
        );
    }

    /// <summary>
    /// Whether it is a finally block that can loop or throw. The end of a <c>lock</c> must always run, and the JIT
    /// removes the block of a <c>foreach</c> over a library's struct enumerator.
    /// </summary>
    private bool MayLoopOrThrow(ExceptionHandler handler, Instruction[] original) =>
        handler.HandlerType is ExceptionHandlerType.Finally or ExceptionHandlerType.Fault
        && original
            .SkipWhile(one => one != handler.HandlerStart)
            .TakeWhile(one => one != handler.HandlerEnd)
            .Any(one =>
                JumpsBack(one)
                || one.OpCode.FlowControl == FlowControl.Throw
                || (
                    one.Operand is MethodReference call
                    && call.DeclaringType.Namespace != "System.Threading"
                    && !(one.Previous.Operand is TypeReference { IsValueType: true } type && !graph.IsInModule(type))
                )
            );

    /// <param name="at">An original instruction.</param>
    /// <param name="previous">The instruction that always runs before it; null if there are several.</param>
    private void WeaveAllocation(Instruction at, Instruction? previous)
    {
        var instruction = Current(at);
        switch (instruction.OpCode.Code, instruction.Operand)
        {
            case (Code.Newarr, TypeReference item) when previous?.Operand is not (int and <= 256):
                Before(at, [Create(OpCodes.Dup), Create(OpCodes.Conv_R8), .. Reserve(item, at)]);
                break;
            case (Code.Localloc, _):
                Before(at, Create(OpCodes.Dup), Create(OpCodes.Conv_U), Site(at), counter.Call("ReserveStack"));
                break;
            case (Code.Newobj, MethodReference { DeclaringType: ArrayType array } constructor):
                WeaveSizedCall(at, constructor, 0, constructor.Parameters.Count, array.ElementType);
                break;
            case (Code.Call or Code.Callvirt or Code.Newobj, MethodReference call)
                when call.DeclaringType is not ArrayType && !graph.IsInModule(call.DeclaringType):
                WeaveLibraryCall(at, call, isConstrained: previous?.OpCode.Code == Code.Constrained);
                break;
            default:
                break;
        }
    }

    private void WeaveLibraryCall(Instruction at, MethodReference call, bool isConstrained)
    {
        var item = LibraryCalls.ItemType(call);
        if (LibraryCalls.Generates(call))
        {
            After(Current(at), Site(at), counter.Call("Counted", item ?? _types.Int32));
            return;
        }
        if (LibraryCalls.Chains(call))
        {
            var result = (GenericInstanceType)TypeOf(call.ReturnType, call);
            var check = result.Name == "IEnumerable`1" ? "Chained" : "Ordered";
            After(Current(at), Site(at), counter.Call(check, result.GenericArguments[0]));
        }
        // No instruction may come between a prefix and its call.
        if (!isConstrained && LibraryCalls.IsSlow(call))
        {
            Before(at, Site(at), counter.Call("CheckTime"));
        }
        var size = isConstrained ? -1 : LibraryCalls.SizeParameter(call);
        if (size >= 0)
        {
            WeaveSizedCall(at, call, size, 1, item is null || call.DeclaringType.Name == "String" ? _types.Byte : item);
        }
        if (size >= 0 || LibraryCalls.Copies(call))
        {
            After(Current(at), Site(at), counter.Call("Allocated"));
        }
    }

    /// <summary>Reserves the product of some arguments, by taking them and all later ones off the stack.</summary>
    private void WeaveSizedCall(Instruction at, MethodReference call, int first, int count, TypeReference item)
    {
        var arguments = call
            .Parameters.Skip(first)
            .Select(one => NewVariable(TypeOf(one.ParameterType, call)))
            .ToList();
        List<Instruction> code = [.. Enumerable.Reverse(arguments).Select(one => Create(OpCodes.Stloc, one))];
        code.Add(Create(OpCodes.Ldc_R8, 1.0));
        foreach (var size in arguments.Take(count))
        {
            code.AddRange([Create(OpCodes.Ldloc, size), Create(OpCodes.Conv_R8), Create(OpCodes.Mul)]);
        }
        Before(at, [.. code, .. Reserve(item, at), .. arguments.Select(one => Create(OpCodes.Ldloc, one))]);
    }

    private Instruction[] Reserve(TypeReference item, Instruction at) =>
        [Create(OpCodes.Sizeof, item), Site(at), counter.Call("Reserve")];

    private VariableDefinition NewVariable(TypeReference type)
    {
        var variable = new VariableDefinition(type);
        _body.Variables.Add(variable);
        return variable;
    }

    private Instruction Current(Instruction original) => _moved.GetValueOrDefault(original, original);

    /// <summary>
    /// Inserts code before an original instruction. That object becomes a <c>nop</c> in front of the code, so branches,
    /// handlers, sequence points and scopes that refer to it include the code.
    /// </summary>
    private void Before(Instruction original, params Instruction[] code)
    {
        if (!_moved.TryGetValue(original, out var copy))
        {
            _moved[original] = copy = Create(OpCodes.Nop);
            (copy.OpCode, copy.Operand) = (original.OpCode, original.Operand);
            original.OpCode = OpCodes.Nop;
            original.Operand = null;
            _il.InsertAfter(original, copy);
        }
        After(copy.Previous, code);
    }

    private void After(Instruction instruction, params Instruction[] code)
    {
        foreach (var next in code)
        {
            _il.InsertAfter(instruction, next);
            instruction = next;
        }
    }

    /// <summary>Inserts code that runs once, outside of any loop or try block that begins the method.</summary>
    private void AtEntry(List<Instruction> code)
    {
        for (var i = 0; i < code.Count; i++)
        {
            _body.Instructions.Insert(i, code[i]);
        }
        if (code.Count == 0 || _lines is not [var line, ..])
        {
            return;
        }
        // Debuggers step over hidden code, and stop once at the first line.
        const int Hidden = 0xFEEFEE;
        var debug = method.DebugInformation;
        debug.SequencePoints.Insert(0, new(code[0], line.Document) { StartLine = Hidden, EndLine = Hidden });
        debug.Scope?.Start = new InstructionOffset(code[0]);
    }

    private Instruction Site(Instruction at) => Site(LineOf(at));

    /// <summary>The line of <c>for</c> or <c>while</c>: the earliest line of the loop's code.</summary>
    private Instruction SiteOfLoop(Instruction head, Instruction branch) =>
        Site(
            _lines.Where(line => line.Offset >= head.Offset && line.Offset <= branch.Offset).MinBy(one => one.StartLine)
                ?? LineOf(head)
        );

    private SequencePoint? LineOf(Instruction at) =>
        _lines.LastOrDefault(line => line.Offset <= at.Offset)
        ?? _lines.FirstOrDefault()
        // Of an iterator's methods, only this one has line information.
        ?? method
            .DeclaringType.Methods.FirstOrDefault(other => other.Name == "MoveNext")
            ?.DebugInformation.SequencePoints.FirstOrDefault(line => !line.IsHidden);

    private Instruction Site(SequencePoint? line)
    {
        // The compiler names lambdas and local functions <Spin>b__0, and the classes of iterators <Spin>d__1.
        var name =
            method.Name[0] != '<' && method.DeclaringType.Name is ['<', not '>', ..]
                ? method.DeclaringType.Name
                : method.Name;
        name = name[0] == '<' ? name.TrimStart('<').Split('>')[0] : name;
        name = method.IsConstructor || name.Length == 0 ? method.DeclaringType.Name.Split('`')[0] : name;
        var file = line?.Document.Url.Split('/', '\\')[^1];
        return Create(OpCodes.Ldstr, line is null ? name : $"{name} ({file}:{line.StartLine})");
    }
}
