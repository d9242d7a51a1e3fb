namespace Egregore.Physics.Server;

/// <summary>Validates <see cref="CascadeOptions"/>. Browsers do not download this assembly.</summary>
internal static class CascadeBounds
{
    private const int StepMsMax = 50;

    /// <summary>Each option's value and range. The ranges stay within what the physics kernel accepts.</summary>
    public static (string Name, float Value, float Min, float Max)[] Of(CascadeOptions options) =>
        [
            (nameof(options.FrameMs), options.FrameMs, 20, 250),
            (nameof(options.StepsPerFrame), options.StepsPerFrame, 2, 16),
            (nameof(options.FirstFrameMs), options.FirstFrameMs, 20, 2_000),
            (nameof(options.LateFrameMs), options.LateFrameMs, 20, 2_000),
            (nameof(options.FramesInFlightMax), options.FramesInFlightMax, 1, 10),
            (nameof(options.IslandBodiesMax), options.IslandBodiesMax, 16, 512),
            (nameof(options.IslandHeldMax), options.IslandHeldMax, 16, 512),
            (nameof(options.IslandBoxesMax), options.IslandBoxesMax, 64, 8_192),
            (nameof(options.IslandBlocksMax), options.IslandBlocksMax, 32, 256),
            (nameof(options.RestBlocks), options.RestBlocks, 0.001f, 0.05f),
            (nameof(options.RestSpeed), options.RestSpeed, 0.1f, 10f),
            (nameof(options.RestFrames), options.RestFrames, 3, 100),
            (nameof(options.StirSpeed), options.StirSpeed, 0.1f, 10f),
            (nameof(options.SupportBlocks), options.SupportBlocks, 0.01f, 0.5f),
            (nameof(options.TouchBlocks), options.TouchBlocks, 0.01f, 0.5f),
            (nameof(options.Damping), options.Damping, 0.5f, 1f),
            (nameof(options.SpinDamping), options.SpinDamping, 0f, 1f),
            (nameof(options.SpeedMax), options.SpeedMax, 1f, 200f),
            (nameof(options.IslandContactsMax), options.IslandContactsMax, 1, 1_024),
            (nameof(options.FallMax), options.FallMax, 1, 100_000),
            (nameof(options.BodiesMax), options.BodiesMax, 1, 100_000),
        ];

    /// <summary>Describes the first invalid option; null if there is none.</summary>
    public static string? Problem(CascadeOptions options)
    {
        foreach (var (name, value, min, max) in Of(options))
        {
            if (!(value >= min && value <= max))
                return FormattableString.Invariant($"{name} is {value}; it must be {min} to {max}");
        }

        var stepsMin = (options.FrameMs + StepMsMax - 1) / StepMsMax;
        return options.StepsPerFrame < stepsMin
            ? $"StepsPerFrame is {options.StepsPerFrame}; it must be at least {stepsMin} for a FrameMs of "
                + $"{options.FrameMs}"
            : null;
    }
}
