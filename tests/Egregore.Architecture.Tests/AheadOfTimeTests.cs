using System.Runtime.InteropServices;
using Egregore.Cli.Aot;
using Mono.Cecil;

namespace Egregore.Architecture.Tests;

/// <summary>What a publish tells Mono's compiler. The soak suite compiles real games.</summary>
public sealed class AheadOfTimeTests : IDisposable
{
    private readonly DefaultAssemblyResolver _resolver = new();
    private readonly ModuleDefinition _module;

    public AheadOfTimeTests()
    {
        _resolver.AddSearchDirectory(RuntimeEnvironment.GetRuntimeDirectory());
        _module = ModuleDefinition.ReadModule(GetType().Assembly.Location, new() { AssemblyResolver = _resolver });
    }

    private interface IBox
    {
        object? Open();

        object? Convert<TOther>();
    }

    [Fact]
    public void The_profile_has_what_is_called_virtually_or_from_shared_code_and_nothing_else()
    {
        var path = Path.GetTempFileName();

        MibcProfile.Write(HiddenInstances.Find([TypeOf<Program>()]), path);

        using var profile = ModuleDefinition.ReadModule(new MemoryStream(File.ReadAllBytes(path)));
        File.Delete(path);
        var listed = profile
            .GetType("<Module>")
            .Methods.Single(method => method.Name == "Instances")
            .Body.Instructions.Select(instruction => instruction.Operand)
            .OfType<MethodReference>();
        string[] expected =
        [
            "Box`1<Cell>.Convert<Int64>",
            "Box`1<Cell>.Open<>",
            "Box`1<String>.Convert<Int64>",
            "Pair`2<Cell,String>.Create<>",
            "Program.Ignore<Cell>",
        ];
        Assert.Equal(expected, listed.Select(Describe).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void A_method_that_calls_itself_with_ever_deeper_types_ends_the_search()
    {
        var found = HiddenInstances.Find([TypeOf<Recursion>()]);

        Assert.InRange(found.Count, 1, 10);
    }

    [Fact]
    public void Code_that_needs_a_missing_assembly_is_left_out()
    {
        var folder = Directory.CreateTempSubdirectory("egregore-aot-");
        File.Copy(_module.FileName, Path.Combine(folder.FullName, _module.Name));
        using var program = new TrimmedProgram(folder.FullName);
        var module = Assert.Single(program.ReadOwnModules());

        var found = HiddenInstances.Find([(TypeDefinition)module.LookupToken(typeof(Program).MetadataToken)]);

        folder.Delete(recursive: true);
        Assert.DoesNotContain(found, method => method.Definition.Name == nameof(IBox.Open));
    }

    [Fact]
    public void Only_optional_structs_become_required()
    {
        Assert.True(OptionalStructs.MakeRequired(_module));

        var parameters = TypeOf<Program>().Methods.Single(method => method.Name == nameof(Program.Send)).Parameters;
        Assert.Equal([false, true, true, true], parameters.Select(parameter => parameter.IsOptional));
        Assert.Equal(ParameterAttributes.None, parameters[0].Attributes);
        Assert.False(OptionalStructs.MakeRequired(_module));
    }

    public void Dispose()
    {
        _module.Dispose();
        _resolver.Dispose();
    }

    private static string Describe(MethodReference method)
    {
        var owner = method.DeclaringType is GenericInstanceType type
            ? $"{type.Name}<{NamesOf(type.GenericArguments)}>"
            : method.DeclaringType.Name;
        return $"{owner}.{method.Name}<{NamesOf((method as GenericInstanceMethod)?.GenericArguments ?? [])}>";

        static string NamesOf(IEnumerable<TypeReference> types) => string.Join(',', types.Select(one => one.Name));
    }

    private TypeDefinition TypeOf<T>() => (TypeDefinition)_module.LookupToken(typeof(T).MetadataToken);

    private readonly struct Cell;

    private sealed class Box<T> : IBox
    {
        public object? Open() => null;

        public object? Convert<TOther>() => null;

        public override string ToString() => "never called";
    }

    private static class Pair<TFirst, TSecond>
    {
        public static object? Create() => null;
    }

    private abstract class Program
    {
        public static object?[] Run(IBox box) =>
            [
                new Box<Cell>(),
                new Box<string>(),
                box.Open(),
                Convert(box),
                Pair<Cell, Cell>.Create(),
                FromSharedCode<string>(),
                (Func<object?>)Ignore<Cell>,
            ];

        public static object?[] Send(Cell to = default, int times = 1, long? afterMs = null, string? text = null) =>
            [to, times, afterMs, text];

        private static object? Convert(IBox box) => box.Convert<long>();

        private static object? FromSharedCode<T>() => Pair<Cell, T>.Create();

        private static object? Ignore<T>() => null;
    }

    private abstract class Recursion
    {
        public static Delegate Run() => Deepen<Cell>;

        private static Delegate Deepen<T>() => Deepen<(T, T)>;
    }
}
