using Egregore.Internal;
using Egregore.Photos;
using Egregore.Photos.Server;
using Egregore.World;

namespace Egregore.Server.Tests.Photos;

public sealed class PhotoSourceTests
{
    [Fact]
    public void A_scene_is_not_made_from_hidden_rows()
    {
        var world = new Database(WorldDefinition.Of(new Mine()));
        var request = new PhotoRequest();

        var error = Assert.Throws<InvalidOperationException>(() => PhotoScene.Cut(new Mine(), world, request));
        Assert.StartsWith("Mine.Copy reads a table with hidden rows", error.Message);
    }
}

internal sealed partial class Mine : Game, IPhotoSource
{
    [Table(Private = true)]
    public partial record Vein([Key] int Id);

    public IReadOnlyList<PhotoLook> Looks => [];

    public PhotoLight Light => default;

    public int Layers => 8;

    public int LowestY => 0;

    public void Copy(Database world, in PhotoBounds bounds, Span<byte> kinds) =>
        kinds[0] = (byte)world.Table<Vein, int>().Count;
}
