using System.Runtime.CompilerServices;
using System.Text.Json;
using Egregore.Tab.Format;
using Egregore.Wire;

namespace Egregore.Peer.Tests;

/// <summary>
/// Generates the page's readers of a frame's records from the structs that the browser client writes.
/// </summary>
public sealed class FrameFormatTests
{
    private const string Command =
        "EGREGORE_UPDATE_GOLDEN=1 dotnet test tests/Egregore.Peer.Tests --filter FrameFormat";

    [Fact]
    public void The_generated_TypeScript_matches_the_structs()
    {
        var heads = typeof(RecordType)
            .Assembly.GetTypes()
            .Where(type => type.Namespace == typeof(RecordType).Namespace && !type.IsEnum)
            .OrderBy(type => type.Name, StringComparer.Ordinal);
        string[] lines =
        [
            "// Generated from src/hosts/Egregore.Tab/FrameFormat.cs by:",
            $"// {Command}",
            "import { fixedValue } from '../client/values';",
            .. Constants<RecordType>(),
            .. Constants<NeighbourPath>(),
            .. heads.SelectMany(Reader),
            "",
        ];
        var generated = string.Join('\n', lines);
        var path = Path.Combine(Folder(), "../../web/src/runtime/frame_generated.ts");
        if (Environment.GetEnvironmentVariable("EGREGORE_UPDATE_GOLDEN") == "1")
            File.WriteAllText(path, generated);
        Assert.True(File.ReadAllText(path) == generated, $"frame_generated.ts is out of date. Run: {Command}");
    }

    private static string[] Constants<T>()
        where T : struct, Enum =>
        [
            "",
            $"export const {typeof(T).Name} = {{",
            .. Enum.GetValues<T>().Select(value => $"  {value}: {value:D},"),
            "} as const;",
        ];

    private static List<string> Reader(Type head)
    {
        var (fields, offset) = (new List<string>(), 0);
        foreach (var field in head.GetFields().OrderBy(field => field.MetadataToken))
        {
            var name = JsonNamingPolicy.CamelCase.ConvertName(field.Name);
            fields.Add($"  {name}: {Read(field.FieldType, $"at + {offset}")},");
            offset += RuntimeHelpers.SizeOf(field.FieldType.TypeHandle);
        }

        Assert.True(RuntimeHelpers.SizeOf(head.TypeHandle) == offset, $"{head.Name} has padding: set Pack = 1.");
        return
        [
            "",
            $"export const {JsonNamingPolicy.SnakeCaseUpper.ConvertName(head.Name)}_BYTES = {offset};",
            $"export const read{head.Name} = (view: DataView, at = 0) => ({{",
            .. fields,
            "});",
        ];
    }

    private static string Read(Type type, string at) =>
        Type.GetTypeCode(type) switch
        {
            TypeCode.Boolean => $"view.getUint8({at}) !== 0",
            TypeCode.Byte => $"view.getUint8({at})",
            TypeCode.Int32 => $"view.getInt32({at}, true)",
            TypeCode.UInt32 => $"view.getUint32({at}, true)",
            TypeCode.Single => $"view.getFloat32({at}, true)",
            TypeCode.Double => $"view.getFloat64({at}, true)",
            _ when type == typeof(PeerId) => $"fixedValue('peer').read(view, {at}) as string",
            _ => throw new NotSupportedException($"Add a reader for {type}."),
        };

    private static string Folder([CallerFilePath] string file = "") => Path.GetDirectoryName(file)!;
}
