namespace Egregore.Tasks;

/// <summary>The bounds of tasks and kernels.</summary>
public static class WorkLimits
{
    /// <summary>The size limit of a task's shared block and input together.</summary>
    public const int TaskBytesMax = 1 << 20;

    /// <summary>The maximum number of registered kernels.</summary>
    public const int KernelsMax = 64;

    /// <summary>The maximum number of results for one task.</summary>
    internal const int CopiesMax = 6;
}
