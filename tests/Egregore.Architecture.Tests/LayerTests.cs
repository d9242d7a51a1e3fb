using System.Reflection;
using NetArchTest.Rules;

namespace Egregore.Architecture.Tests;

/// <summary>The layers inside a project. <see cref="ReferenceTests"/> has those between projects.</summary>
public sealed class LayerTests
{
    private const string Netcode = "Inputs Replication Rollback Immunity Movement Links";
    private const string Generators = "Characters Items Quests Maps Dialogs";

    /// <summary>Names are those of namespaces or types, below the project's own namespace.</summary>
    [Theory]
    [InlineData("Egregore.Server.Core", "Sessions Shared Effects", "Leaving Calling Joining Zones.ZoneRunner")]
    [InlineData("Egregore.Server.Core", Netcode, "Leaving Calling Joining Zones.ZoneRunner Routing.MessageRouter")]
    [InlineData("Egregore.Server.Core", "Leaving", "Zones Calling Joining")]
    [InlineData("Egregore.Server.Core", "Zones", "Calling Joining")]
    [InlineData("Egregore.Server.Core", "Calling", "Joining")]
    [InlineData("Egregore.World", "Replication Journal", "Transactor Client")]
    [InlineData("Egregore.Server", "Sqlite Transport Identity Takeovers", "Sockets Operations.NodeAgent")]
    [InlineData("Egregore.Content", Generators, "Sharing.Node Store Studio Agents ContentModule")]
    [InlineData("Egregore.Content", "Sharing Contests Kernels", Generators + " Store Studio Agents ContentModule")]
    [InlineData("Egregore.Generator", "Schema", "Emit Resolution Game")]
    [InlineData("Egregore.Generator", "Emit", "Resolution Game")]
    [InlineData("Egregore.Generator", "Resolution", "Game")]
    public void A_layer_does_not_use_those_above_it(string project, string layer, string above)
    {
        var lower = NamesIn(project, layer);

        var users = UsersOf(project, NamesIn(project, above));

        Assert.DoesNotContain(users, user => lower.Any(name => IsIn(user, name)));
    }

    /// <summary>Tables and reducers are in the namespace of games, so their names are given in full.</summary>
    [Fact]
    public void Tables_and_reducers_do_not_use_the_layers_that_attach_to_them()
    {
        const string project = "Egregore.World";
        string[] core =
        [
            .. NamesIn(project, "Table TableDefinition TableDefinition`2 ReducerDefinition WorldDefinition ReadLog"),
            typeof(Table<,>).FullName!,
            typeof(Database).FullName!,
            typeof(ReducerContext).FullName!,
            typeof(StepContext).FullName!,
        ];
        var above = NamesIn(project, "Replication Zones Journal Client Rollback Transactor Simulation WorldBuilder");

        Assert.DoesNotContain(UsersOf(project, above), user => core.Any(name => IsIn(user, name)));
    }

    [Theory]
    [InlineData("Egregore.Server.Core", "WorldAuthority", "Faults.WorldSupervisor Lifecycle")]
    [InlineData("Egregore.Server.Core", "WorldParts", "WorldAuthority Faults.WorldSupervisor Lifecycle.HostedRoom")]
    [InlineData("Egregore.Server.Core", "Movement.MotionParts", "WorldParts WorldAuthority")]
    [InlineData("Egregore.Server", "Routes", "EgregoreServer EgregoreServices")]
    public void Only_the_composition_root_uses_the_top_layer(string project, string top, string roots)
    {
        var allowed = NamesIn(project, $"{top} {roots}");

        var users = UsersOf(project, NamesIn(project, top));

        Assert.NotEmpty(users);
        Assert.All(users, user => Assert.Contains(allowed, name => IsIn(user, name)));
    }

    /// <summary>It fails for a name that matches no type, so that a rule cannot outlive a renaming.</summary>
    private static string[] NamesIn(string project, string names)
    {
        string[] full = [.. names.Split(' ').Select(name => $"{project}.{name}")];
        var types = Assembly.Load(project).GetTypes();
        Assert.All(full, name => Assert.Contains(types, type => IsIn(type.FullName!, name)));
        return full;
    }

    private static string[] UsersOf(string project, string[] names) =>
        [
            .. Types
                .InAssembly(Assembly.Load(project))
                .That()
                .HaveDependencyOnAny(names)
                .GetTypes()
                .Select(type => type.FullName),
        ];

    /// <summary>Whether a type has a name, or is inside the namespace or the type of that name.</summary>
    private static bool IsIn(string type, string name) =>
        type.StartsWith(name, StringComparison.Ordinal) && type[name.Length..] is "" or ['.' or '/' or '+', ..];
}
