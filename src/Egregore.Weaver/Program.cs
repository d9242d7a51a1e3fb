using Egregore.Weaver;
using Mono.Cecil;
using Mono.Cecil.Cil;

// Arguments: the assembly to rewrite in place, a file that lists the paths of its references, and optionally "false"
// to leave out the step budget.
const string Marker = "<StepBudget>";
var path = args[0];
try
{
    using var references = new References(File.ReadAllLines(args[1]));
    using var module = ModuleDefinition.ReadModule(
        path,
        new ReaderParameters
        {
            InMemory = true,
            AssemblyResolver = references,
            SymbolReaderProvider = new DefaultSymbolReaderProvider(throwIfNoSymbol: false),
            // A project that has turned its symbols off may still have old ones.
            ThrowIfSymbolsAreNotMatching = false,
        }
    );
    if (
        module.GetType(Marker) is not null
        || references.Find("Egregore.World")?.MainModule.GetType(Counter.TypeName) is not { } counter
    )
    {
        return 0;
    }
    var graph = new CallGraph(module);
    if (args is not [_, _, "false" or "False"])
    {
        foreach (var method in graph.Methods.Where(method => !CallGraph.IsEngineCode(method)))
        {
            new MethodWeaver(method, new Counter(module, counter), graph).Weave();
        }
        module.Types.Add(new TypeDefinition("", Marker, TypeAttributes.Abstract, module.TypeSystem.Object));
    }
    if (references.Find("Egregore.Game") is { } engine)
    {
        var redirects = new Redirects(module, engine.MainModule);
        Array.ForEach(graph.Methods, method => redirects.Weave(method.Body));
    }
    module.Write(path, new WriterParameters { WriteSymbols = module.HasSymbols, DeterministicMvid = true });
    return 0;
}
#pragma warning disable CA1031 // MSBuild shows a line of this form as an error.
catch (Exception exception)
#pragma warning restore CA1031
{
    Console.Error.WriteLine(
        $"{path}: error EGGAME019: The step budget could not be added: {exception.Message} To build without it, set "
            + $"<EgregoreStepBudget>false</EgregoreStepBudget> in the project file.\n{exception}"
    );
    return 1;
}
