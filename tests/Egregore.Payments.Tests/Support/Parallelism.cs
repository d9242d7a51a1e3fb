// The simulation occupies the thread pool, for which a real server's reads wait only five seconds.
[assembly: CollectionBehavior(DisableTestParallelization = true)]
