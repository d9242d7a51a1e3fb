namespace Egregore.WebRtc.Tests;

/// <summary>For tests that bound memory. They see the whole process, so no other test may run beside them.</summary>
internal static class LiveHeap
{
    /// <summary>Bytes of the objects that outlive full collections and their finalizers.</summary>
    /// <remarks>After a collection that compacts, <see cref="GC.GetTotalMemory"/> was up to 3 MB too low.</remarks>
    public static long Bytes()
    {
        for (var i = 0; i < 4; i++)
        {
            GC.WaitForPendingFinalizers();
            GC.Collect();
        }

        return GC.GetGCMemoryInfo(GCKind.FullBlocking).PromotedBytes;
    }
}
