using Egregore.Server.Core;
using Egregore.Server.Core.Sessions;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Egregore.Architecture.Tests;

/// <summary>State in the server core has one owner. These tests read its compiled code.</summary>
public sealed class OwnershipTests
{
    private const int ForeignWritesMax = 12;

    private static readonly Write[] ForeignWrites = FindForeignWrites();

    [Fact]
    public void A_class_has_few_members_that_other_classes_write() =>
        Assert.Empty(
            from write in ForeignWrites
            group write.Member by write.Type into members
            let names = members.Distinct().ToArray()
            where names.Length > ForeignWritesMax
            select $"{members.Key}: {string.Join(", ", names)}"
        );

    [Theory]
    [InlineData(nameof(Session))]
    [InlineData(nameof(Seat))]
    public void One_part_writes_each_member(string type)
    {
        var writers = ForeignWrites.Where(write => write.Type == type).ToLookup(one => one.Member, one => one.Writer);

        Assert.NotEmpty(writers);
        Assert.Empty(writers.Where(one => one.Count() > 1).Select(one => $"{one.Key}: {string.Join(", ", one)}"));
    }

    private static Write[] FindForeignWrites()
    {
        using var module = ModuleDefinition.ReadModule(typeof(WorldAuthority).Assembly.Location);
        var writes =
            from writer in module.GetTypes()
            from method in writer.Methods
            where method.HasBody
            from instruction in method.Body.Instructions
            let member = WrittenBy(instruction)
            where member is not null && OutermostOf(member.DeclaringType) != OutermostOf(writer)
            select new Write(member.DeclaringType.Name, member.Name.Replace("set_", ""), OutermostOf(writer).Name);
        return [.. writes.Distinct()];
    }

    /// <summary>The field or the setter of this assembly that an instruction may write, after construction.</summary>
    private static IMemberDefinition? WrittenBy(Instruction instruction) =>
        instruction.Operand switch
        {
            FieldDefinition { IsInitOnly: false } field when instruction.OpCode.Code is Code.Stfld or Code.Ldflda =>
                field,
            // An init accessor has a modifier on its return type.
            MethodDefinition { IsSetter: true, ReturnType.IsRequiredModifier: false } setter => setter,
            _ => null,
        };

    private static TypeDefinition OutermostOf(TypeDefinition type) =>
        type.DeclaringType is { } outer ? OutermostOf(outer) : type;

    private sealed record Write(string Type, string Member, string Writer);
}
