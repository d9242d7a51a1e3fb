using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using static Egregore.Generator.Game.Symbols;

namespace Egregore.Generator.Game;

/// <summary>Reads the scope and the rankings of a table that rooms share.</summary>
internal static class SharedTableReader
{
    /// <summary>The member of <c>Egregore.Scope</c> that a table has; empty for a room's table.</summary>
    public static string ScopeOf(
        DeclarationContext context,
        INamedTypeSymbol record,
        ISymbol[] members,
        AttributeData table
    )
    {
        if (Argument(table, "Scope") is not int scope || scope is not (1 or 2))
        {
            return "";
        }
        if (Argument(table, "Durable") is false)
        {
            context.Fail(
                GameErrorKind.Scope,
                record,
                $"{record.Name} is shared, so it is stored: remove Durable = false"
            );
        }
        foreach (var attribute in new[] { "Cell", "Smooth" })
        {
            if (members.FirstOrDefault(member => Find(member, attribute) is not null) is { } member)
            {
                context.Fail(
                    GameErrorKind.Scope,
                    member,
                    $"{record.Name} is shared by all rooms, so it cannot have [{attribute}]: keep {member.Name} in a "
                        + "table of the room"
                );
            }
        }
        var hasPlayer = members.Any(member =>
            Find(member, "Owner") is not null
            || (Find(member, "Key") is not null && KeyTypes.StoredAs(TypeOf(member)).ToDisplayString() == PlayerType)
            || (Find(member, "Index") is not null && TypeOf(member).ToDisplayString() == PlayerType)
        );
        if (scope == 1 && !hasPlayer)
        {
            context.Fail(
                GameErrorKind.Scope,
                record,
                $"no field identifies the account that owns a row of {record.Name}: write [Key], [Owner] or [Index] "
                    + "before a PeerId, or use Scope.Game"
            );
        }
        return scope == 1 ? "Account" : "Game";
    }

    public static ImmutableArray<RankingModel> RankingsOf(
        DeclarationContext context,
        INamedTypeSymbol record,
        ISymbol[] members,
        string scope
    )
    {
        var rankings = ImmutableArray.CreateBuilder<RankingModel>();
        foreach (var member in members)
        {
            if (Find(member, "Ranked") is not { } ranked)
            {
                continue;
            }
            var per = Argument(ranked, "Per") as string;
            var groupField = members.FirstOrDefault(other => other.Name == per);
            var group = groupField is null ? null : TypeOf(groupField);
            var isPublic = Argument(ranked, "Public") as bool?;
            var problem = ProblemOfScore(member)
                ?? ProblemOfGroup(per, groupField)
                ?? ProblemOfAudience(member, isPublic);
            if (problem is not null)
            {
                context.Fail(GameErrorKind.Ranked, member, problem);
                continue;
            }
            rankings.Add(
                new RankingModel(
                    GameNames.Snake(member.Name),
                    member.Name,
                    Argument(ranked, "Ascending") is true,
                    per ?? "",
                    group is null ? "" : TypeNames.CSharp(group),
                    isPublic ?? true
                )
            );
        }
        return rankings.ToImmutable();

        string? ProblemOfScore(ISymbol member)
        {
            if (scope.Length == 0)
                return $"only shared tables are ranked: write [Table(Scope = Scope.Account)] on {record.Name}";
            var type = TypeOf(member);
            if (!IsInteger(type) && type.SpecialType is not (SpecialType.System_Single or SpecialType.System_Double))
                return $"{member.Name} cannot be ranked: use an integer, float or double";
            return Find(member, "Index") is not null ? $"{member.Name} has [Index] and [Ranked]: remove one" : null;
        }

        string? ProblemOfGroup(string? per, ISymbol? field)
        {
            if (field is null)
                return per is null ? null : $"{record.Name} has no field {per}: name one in Per";
            var type = TypeOf(field);
            if (type is { TypeKind: not TypeKind.Enum, SpecialType: not SpecialType.System_String } && !IsInteger(type))
                return $"{per} cannot group a ranking: use an integer, an enum or a string";
            return Find(field, "Private") is not null
                ? $"a leaderboard would reveal {per}, which is [Private]: remove one of the two"
                : null;
        }

        string? ProblemOfAudience(ISymbol member, bool? isPublic)
        {
            if (Argument(Find(record, "Table")!, "Private") is true)
                return isPublic is true ? $"{record.Name} is private: remove Private, or Public = true" : null;
            var secret =
                member is IPropertySymbol ? members.FirstOrDefault(one => Find(one, "Private") is not null) : null;
            var hidden =
                members.Any(one => Find(one, "Owner") is not null) ? "has an [Owner]"
                : VisibilityReader.HasMethod(context, record) ? "has a [Visibility] method"
                : secret is not null ? $"may compute it from {secret.Name}, which is [Private]"
                : null;
            return hidden is null || isPublic is not null
                ? null
                : $"a leaderboard shows everybody {member.Name} with its row's key and player, but {record.Name} "
                    + $"{hidden}: write [Ranked(Public = true)] to allow that, "
                    + "or Public = false to rank for reducers only";
        }

        static bool IsInteger(ITypeSymbol type) =>
            type.SpecialType is >= SpecialType.System_SByte and <= SpecialType.System_UInt64;
    }
}
