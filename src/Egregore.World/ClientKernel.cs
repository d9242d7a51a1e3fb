using System.ComponentModel;
using Egregore.Protocol;

namespace Egregore.World;

/// <summary>A kernel that a game's predicted code runs.</summary>
/// <param name="LoadNatively">Loads it outside of a browser. It throws if the kernel cannot run there.</param>
/// <param name="LevelWithout">The most that a client can predict without it.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ClientKernel(Action LoadNatively, PredictionLevel LevelWithout);
