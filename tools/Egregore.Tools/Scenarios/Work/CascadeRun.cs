using Egregore.Kernels.Work;
using Egregore.Protocol;
using Egregore.Tasks.Work;

namespace Egregore.Tools.Scenarios.Work;

/// <summary>
/// Computes frames of a cascade with the production coordinator and honest helpers. Each helper receives its next task
/// while it computes one, which hides the latency. A task's input and output are its duration in microseconds.
/// </summary>
internal sealed class CascadeRun
{
    private const double FuelPerUs = 100;
    private const int TasksPerHelper = 2;

    private static readonly KernelManifest Kernel = new()
    {
        Hash = KernelHash.Of("cascade"u8),
        Name = "cascade",
        FuelMax = 1UL << 40,
    };

    private readonly CascadeSettings _settings;
    private readonly VirtualWorkService _host;
    private SimulationRandom _random;

    public CascadeRun(CascadeSettings settings)
    {
        (_settings, _random) = (settings, new SimulationRandom(settings.Seed));
        // Helpers audit each other, since their speed is to be measured. Only a single one needs the server for that.
        var options = new WorkOptions { LocalRunsMax = settings.Helpers == 1 ? 1 : 0 };
        _host = new VirtualWorkService(options, Kernel, _random.Next(), RunOnServer);
    }

    public CascadeReport Run()
    {
        for (var number = 1UL; number <= (ulong)_settings.Helpers; number++)
            AddHelper(number);

        var frames = new List<float>();
        (long Tasks, long Extra) before = default;
        for (var frame = 0; frame < _settings.WarmupFrames + _settings.Frames; frame++)
        {
            if (frame == _settings.WarmupFrames)
                before = _host.Totals;
            var startUs = _host.NowUs;
            foreach (var wave in _settings.WavesUs)
                RunWave(wave);
            if (frame >= _settings.WarmupFrames)
                frames.Add((_host.NowUs - startUs) / 1_000f);
            // This frame's audits end before the next frame.
            for (var endUs = _host.NowUs + 1_100_000; _host.NowUs < endUs; )
                _host.Step();
        }

        frames.Sort();
        return new CascadeReport(
            _settings.Helpers,
            _settings.WavesUs.Sum(wave => wave.Sum()) / 1_000,
            Measures.Percentile(frames, 0.5),
            Measures.Percentile(frames, 1),
            (_host.Totals.Extra - before.Extra) / Math.Max(1.0, _host.Totals.Tasks - before.Tasks)
        );
    }

    private static ulong FuelOf(double us) => (ulong)(us * FuelPerUs);

    private void AddHelper(ulong number)
    {
        var freeAtUs = 0L;
        HelperEntry? helper = null;
        helper = _host.Join(new HelperProfile(new PeerId(1, number), Slots: 1, AddressRange: number), OnAssign)!;
        _host.Park(helper, TasksPerHelper);

        void OnAssign(WorkAssign task)
        {
            var us = BitConverter.ToDouble(task.Input.Span);
            freeAtUs = Math.Max(_host.NowUs + DelayUs(), freeAtUs) + (long)us;
            _host.After(freeAtUs + DelayUs() - _host.NowUs, () =>
                _host.Answer(helper!, task.Lease, task.Input.ToArray(), FuelOf(us), us)
            );
        }
    }

    /// <summary>Ends when every task has its first settlement.</summary>
    private void RunWave(IReadOnlyList<double> durationsUs)
    {
        var left = durationsUs.Count;
        foreach (var us in durationsUs)
        {
            var isFirst = true;
            var task = new WorkTask
            {
                Kernel = Kernel.Hash,
                Input = BitConverter.GetBytes(us),
                FuelExpected = FuelOf(us),
                DeadlineMs = _settings.DeadlineUs / 1_000,
                OnSettled = _ => (left, isFirst) = (isFirst ? left - 1 : left, false),
            };
            if (!_host.Coordinator.Submit(task, _host.NowUs).Taken)
                left--;
        }

        while (left > 0)
            _host.Step();
    }

    private void RunOnServer(ServerRun run)
    {
        var us = BitConverter.ToDouble(run.Input.Span);
        _host.CompleteLater(run, run.Input.ToArray(), FuelOf(us), (long)us);
    }

    private long DelayUs() => _settings.DelayUs + _random.Next(_settings.JitterUs);
}
