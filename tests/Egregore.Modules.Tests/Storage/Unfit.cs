namespace Egregore.Storage.Tests;

public static partial class Unfit
{
    /// <summary>A version that cannot read the stored diary, and fits the shared tables.</summary>
    public sealed partial class Homestead : Game
    {
        [Table(Private = true)]
        public partial record Diary([Key] int Page, int Text);

        [Table(Scope = Scope.Account)]
        public partial record Harvest([Key] PeerId Farmer, [Ranked] int Sacks);

        [Table(Scope = Scope.Account)]
        public partial record Tool([Key(Auto = true)] long Id, [Owner, Index] PeerId Farmer, string Kind);

        [Table(Scope = Scope.Game)]
        public partial record Price([Key] string Kind, int Gold);

        public override int SaveSlots => 1;

        public override IReadOnlyList<Module> Modules => new Tests.Homestead().Modules;
    }
}
