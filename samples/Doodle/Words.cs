using System.Collections.Immutable;
using Egregore;

/// <summary>The build removes this class from what browsers download.</summary>
[ServerOnly]
internal static class Words
{
    private const string Text = """
        anchor apple balloon banana beard bicycle bridge broom butterfly cactus camel camera campfire candle
        carrot castle caterpillar cheese cherry cloud compass crab crocodile crown dinosaur dolphin dragon drum
        elephant envelope feather fireworks flamingo fountain frog ghost giraffe glasses guitar hammer hammock
        hedgehog helicopter igloo island jellyfish kangaroo kite ladder lighthouse lightning lollipop magnet
        mermaid mountain mushroom octopus parachute peacock penguin piano pineapple pirate pizza pumpkin pyramid
        rabbit rainbow robot rocket sailboat sandwich scarecrow scissors shark skateboard snail snowman spider
        strawberry submarine suitcase sunflower teapot telescope tent toothbrush tornado tractor train trumpet
        turtle umbrella unicorn volcano waterfall whale windmill wizard zebra
        """;

    public static readonly ImmutableArray<string> All = [.. Text.Split().Where(word => word != "")];
}
