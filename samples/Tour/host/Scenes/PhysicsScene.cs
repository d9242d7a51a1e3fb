using Egregore.Helpers;
using Egregore.Server.Access;
using Egregore.Tasks;

namespace Tour.Host;

/// <summary>Connects four unequal helpers. The page starts the blasts, and reads the server's work report.</summary>
internal sealed class PhysicsScene(Uri server, ApiKey key) : IScene
{
    private const int ReportMs = 100;

    private readonly Machine[] _machines =
    [
        new(new HelperBot("Gaming PC") { Slowdown = 3, LatencyMs = 10 }),
        new(new HelperBot("Laptop") { Slowdown = 4, LatencyMs = 15 }),
        new(new HelperBot("Old PC") { Slowdown = 6, LatencyMs = 25 }),
        new(new HelperBot("Cloud worker") { LatencyMs = 5, ApiKey = key.Secret }),
    ];

    public async Task RunAsync(Func<object, Task> report, CancellationToken cancel)
    {
        while (true)
        {
            foreach (var machine in _machines)
                machine.Update(server, cancel);
            await report(new { Machines = _machines.Select(machine => machine.Describe()) });
            await Task.Delay(ReportMs, cancel);
        }
    }

    public bool Press(string button, int value)
    {
        TestHelperKind? kind = button switch
        {
            "plug" => TestHelperKind.Honest,
            "unplug" => TestHelperKind.Silent,
            "lie" => TestHelperKind.Lying,
            _ => null,
        };
        if (kind is null || _machines.ElementAtOrDefault(value) is not { } machine)
            return false;
        machine.Wanted = kind.Value;
        return true;
    }

    private sealed class Machine(HelperBot bot)
    {
        /// <summary>A machine without a cable falls silent first, and its connection ends later.</summary>
        private const int SilenceMs = 2_000;

        private CancellationTokenSource? _cable;
        private Task? _connection;

        public TestHelperKind Wanted { get; set; } = TestHelperKind.Honest;

        public void Update(Uri server, CancellationToken sceneEnd)
        {
            var wanted = Wanted;
            if (_connection is not null && wanted == bot.Kind)
                return;
            if (wanted == TestHelperKind.Silent)
                _cable?.CancelAfter(SilenceMs);
            if (wanted == TestHelperKind.Honest)
            {
                // It returns under a new key, once the old connection has ended.
                _cable?.Cancel();
                if (_connection is { IsCompleted: false })
                    return;
                _cable = CancellationTokenSource.CreateLinkedTokenSource(sceneEnd);
                _connection = Task.Run(() => bot.RunAsync(server, _cable.Token), sceneEnd);
            }

            bot.Kind = wanted;
        }

        public object Describe() =>
            new
            {
                bot.IsReady,
                Kind = $"{bot.Kind}",
                Problem = _connection?.Exception?.InnerException?.Message,
            };
    }
}
