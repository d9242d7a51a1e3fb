using System.Text;
using Egregore.Kernels.Work;
using Egregore.Protocol;

namespace Egregore.Tasks.Work.Tests;

/// <summary>A coordinator that records its decisions, with helpers that answer when a test says so.</summary>
internal sealed class Rig : IWorkLedger
{
    // Values for Roll. The coordinator's probabilities lie between them.
    public const double EverySample = 0;
    public const double ServerAudits = 0.15;
    public const double HelperAudits = 0.99;

    /// <summary>The fuel of the default input.</summary>
    public const ulong Fuel = 100_500;

    public static readonly WorkOptions NoServer = new() { LocalRunsMax = 0 };
    public static readonly KernelHash Kernel = KernelHash.Of("kernel"u8);

    public Rig(
        WorkOptions? options = null,
        double? roll = null,
        int seed = 1,
        IInvariant? invariant = null,
        VerificationClass kind = VerificationClass.Simulated,
        bool hasValue = false
    )
    {
        (Roll, HasValue) = (roll, hasValue);
        Work = new WorkCoordinator(options ?? new(), this, new Dice(this, seed), Runs.Add);
        Work.AddKernel(
            new KernelManifest
            {
                Hash = Kernel,
                Name = "test",
                Class = kind,
                Invariant = invariant,
                OutputBytesMax = 1_024,
                InputBytesMax = 1 << 20,
                FuelMax = 1_000_000_000,
            }
        );
    }

    public WorkCoordinator Work { get; }
    public WorkCredits Credits { get; } = new();
    public long Now { get; set; } = 1_000_000;

    /// <summary>The outcome of every draw against a probability; null for seeded random ones.</summary>
    public double? Roll { get; set; }
    public bool HasValue { get; }

    public List<Sent> Assigned { get; } = [];
    public List<ulong> Cancelled { get; } = [];
    public List<Receipt> Receipts { get; } = [];
    public List<ServerRun> Runs { get; } = [];
    public List<(WorkTask Task, Settlement Settlement)> Reports { get; } = [];
    public List<WorkPayment> Payments { get; } = [];
    public List<Settlement> Settlements => Reports.ConvertAll(report => report.Settlement);

    /// <summary>A game with payments, in which other helpers make the audits.</summary>
    public static Rig WithPayments(WorkOptions options, int seed = 1) =>
        new(options, HelperAudits, seed, hasValue: true);

    /// <summary>The kernel of these tests adds one to each of the first 64 bytes.</summary>
    public static byte[] Right(ReadOnlyMemory<byte> input) =>
        [.. input[..Math.Min(input.Length, 64)].ToArray().Select(one => (byte)(one + 1))];

    public static byte[] Right(string input = "hello") => Right(Encoding.ASCII.GetBytes(input));

    public static PeerId Peer(int number) => new((ulong)number, 0xABCDEF0123456789);

    public static WorkTask Task(string input = "hello") =>
        new() { Kernel = Kernel, Input = Encoding.ASCII.GetBytes(input) };

    public static (KernelHash Hash, ReadOnlyMemory<byte> Bytes) Block(byte[] bytes) => (KernelHash.Of(bytes), bytes);

    public Helper? TryJoin(int number, ulong range = 0, HelperTier tier = HelperTier.Peer)
    {
        var helper = new Helper(this);
        if (Work.Join(new HelperProfile(Peer(number), Slots: 4, tier, range), helper, Now) is not { } entry)
            return null;
        helper.Entry = entry;
        return helper;
    }

    public Helper Join(int number, int slots = 4, ulong range = 0, HelperTier tier = HelperTier.Peer)
    {
        var helper = TryJoin(number, range, tier)!;
        Park(helper, new WorkPark { Slots = (ushort)slots });
        return helper;
    }

    public void JoinMany(int count, int slots = 4)
    {
        for (var number = 1; number <= count; number++)
            Join(number, slots);
    }

    public void Leave(Helper helper) => Work.Leave(helper.Entry, Now);

    public RefusalCode Send(Helper helper, Kind kind, byte[] payload) => Work.Receive(helper.Entry, kind, payload, Now);

    public void Park(Helper helper, WorkPark park) => Send(helper, Kind.WorkPark, park.ToArray());

    public WorkStanding ReputationOf(int number) => Work.StandingOf(Peer(number), Now)!;

    public SubmitResult Submit(string input = "hello") => Submit(Task(input));

    public SubmitResult Submit(WorkTask task)
    {
        Action<Settlement> record = settlement => Reports.Add((task, settlement));
        return Work.Submit(task with { OnSettled = record + task.OnSettled }, Now);
    }

    /// <returns>The verdict of its receipt; Provisional if there is none yet.</returns>
    public WorkVerdict Answer(Sent sent, byte[]? output = null, ulong? fuel = null, int park = 1, uint runUs = 1_000)
    {
        output ??= Right(sent.Task.Input);
        var before = Receipts.Count;
        var result = new WorkResult
        {
            Lease = sent.Task.Lease,
            Output = output,
            Hash = KernelHash.Of(output).ToArray(),
            Fuel = fuel ?? FuelOf(sent.Task.Input),
            RunUs = runUs,
            Park = (byte)park,
        };
        Send(sent.Helper, Kind.WorkResult, result.ToArray());
        var receipts = Receipts.Skip(before).Where(receipt => receipt.Lease == sent.Task.Lease);
        return receipts.Select(receipt => receipt.Verdict).FirstOrDefault(WorkVerdict.Provisional);
    }

    public void Fail(Sent sent, WorkFault fault, int park = 0) =>
        Send(
            sent.Helper,
            Kind.WorkFailure,
            new WorkFailure
            {
                Lease = sent.Task.Lease,
                Code = fault,
                Park = (byte)park,
            }.ToArray()
        );

    public void Complete(ServerRun run, WorkFault fault = WorkFault.None) =>
        Work.CompleteRun(run, fault, Right(run.Input), FuelOf(run.Input), runUs: 50, Now);

    /// <summary>Completes the server's runs, also those that start meanwhile, and returns their number.</summary>
    public int CompleteRuns()
    {
        var count = 0;
        for (; count < Runs.Count; count++)
            Complete(Runs[count]);
        Runs.Clear();
        return count;
    }

    /// <summary>Answers all leases, also those that are granted meanwhile.</summary>
    public void AnswerAll(byte[]? output = null, ulong? fuel = null)
    {
        for (var i = 0; i < Assigned.Count; i++)
            Answer(Assigned[i], output, fuel);
        Assigned.Clear();
    }

    /// <summary>Lets the connected helpers pass audits, and clears the records.</summary>
    public void Train(int tasks = 60, long latencyUs = 0)
    {
        var roll = Roll;
        // This is below the lowest audit probability, and above the probability of a ringer.
        Roll = 0.01;
        for (var i = 0; i < tasks; i++)
        {
            Submit($"train{i}");
            Now += latencyUs;
            AnswerAll();
            CompleteRuns();
            Advance(600_000, stepUs: 100_000);
        }

        Roll = roll;
        Reports.Clear();
        Receipts.Clear();
        Cancelled.Clear();
    }

    public void Advance(long us, long stepUs = 1_000)
    {
        for (var end = Now + us; Now < end; )
            Work.Tick(Now = Math.Min(end, Now + stepUs));
    }

    public long BalanceOf(PeerId owner) => Credits.BalanceOf(owner);

    public bool TrySpend(PeerId player, long amount, long nowUs) =>
        !HasValue && Credits.TrySpend(player, amount, nowUs);

    public bool TryPay(WorkPayment payment, long nowUs)
    {
        Payments.Add(payment);
        return Credits.TryPay(payment, nowUs);
    }

    private static ulong FuelOf(ReadOnlyMemory<byte> input) => 100_000 + (ulong)(input.Length * 100);

    internal sealed record Sent(Helper Helper, WorkAssign Task)
    {
        public string Input => Encoding.ASCII.GetString(Task.Input.Span);
    }

    internal sealed class Helper(Rig rig) : IHelperLink
    {
        public HelperEntry Entry { get; set; } = null!;

        public int Standings { get; private set; }

        public void Assign(WorkAssign assignment) => rig.Assigned.Add(new(this, assignment));

        public void Cancel(ulong lease) => rig.Cancelled.Add(lease);

        public void SendReceipt(Receipt receipt) => rig.Receipts.Add(receipt);

        public void SendStanding() => Standings++;
    }

    private sealed class Dice(Rig rig, int seed) : Random(seed)
    {
        public override double NextDouble() => rig.Roll ?? base.NextDouble();
    }
}
