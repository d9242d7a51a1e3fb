using System.Security.Cryptography;
using Egregore.Helpers.Lend;
using Egregore.Protocol;

namespace Egregore.Lend.Tests;

/// <summary>The command-line helper, over a real socket, with real worker processes.</summary>
public sealed class LenderTests
{
    [Fact]
    public async Task It_says_hello_offers_its_free_slots_computes_and_shows_a_signed_receipt()
    {
        await using var coordinator = await FakeCoordinator.StartAsync();
        await using var helper = new Helper(coordinator, cores: 2);
        var hello = await coordinator.WelcomeAsync();
        Assert.Equal((1, "test", HelperTier.Peer, 2), (hello.Protocol, hello.Name, hello.Tier, hello.Slots));
        Assert.Equal("ticket-of-" + helper.Key.Peer, hello.Ticket);
        await coordinator.WaitForFreeSlotsAsync(2);

        var input = ProbeKernel.Sum(1, 2, 3);
        await coordinator.AssignAsync(41, input);
        var result = await coordinator.ExpectAsync<WorkResult>(Kind.WorkResult);
        Assert.Equal(41UL, result.Lease);
        Assert.Equal(BitConverter.GetBytes(6u), result.Output.ToArray());
        Assert.Equal(SHA256.HashData(result.Output.Span), result.Hash.ToArray());
        Assert.True(result.Fuel > 0 && result.RunUs > 0);
        await coordinator.WaitForFreeSlotsAsync(1);

        await coordinator.SendAsync(
            Kind.WorkReceipt,
            coordinator.Receipt(41, WorkVerdict.Accepted, result.Fuel, 120_000)
        );
        await coordinator.SendAsync(
            Kind.WorkStanding,
            new WorkStanding
            {
                Balance = 120_000,
                Kernels =
                [
                    new KernelStanding
                    {
                        Kernel = ProbeKernel.Hash.ToArray(),
                        Name = "probe",
                        Trust = 700,
                        Accepted = 1,
                        Sampled = 1_000,
                    },
                ],
            }
        );
        var shown = await helper.View.UntilAsync(status => status is { Accepted: 1, BalanceMillionths: 120_000 });
        Assert.Equal((1L, 120_000L, 0L), (shown.Done, shown.EarnedMillionths, shown.Forged));
        Assert.True(Assert.Single(helper.View.Receipts).Signed);
    }

    [Fact]
    public async Task A_receipt_that_the_server_has_not_signed_is_shown_as_forged_and_not_counted()
    {
        await using var coordinator = await FakeCoordinator.StartAsync();
        await using var helper = new Helper(coordinator);
        await coordinator.WelcomeAsync();
        await coordinator.WaitForFreeSlotsAsync(1);
        await coordinator.AssignAsync(1, ProbeKernel.Sum());
        await coordinator.ExpectAsync<WorkResult>(Kind.WorkResult);
        using var stranger = EcdsaP256.Create();
        await coordinator.SendAsync(Kind.WorkReceipt, coordinator.Receipt(1, WorkVerdict.Accepted, 1, 5_000, stranger));
        // The server's signature is real, but does not match this receipt's contents.
        await coordinator.SendAsync(
            Kind.WorkReceipt,
            coordinator.Receipt(1, WorkVerdict.Accepted, 1, 5_000) with
            {
                Credits = 5_001,
            }
        );
        var shown = await helper.View.UntilAsync(status => status.Forged == 2);
        Assert.Equal(0, shown.EarnedMillionths);
    }

    public static TheoryData<string, WorkFault> Faults =>
        new()
        {
            { nameof(ProbeKernel.Trap), WorkFault.Trapped },
            { nameof(ProbeKernel.Refuse), WorkFault.Trapped },
            { nameof(ProbeKernel.TooMuch), WorkFault.TooLarge },
            { nameof(ProbeKernel.Forever), WorkFault.OutOfFuel },
        };

    [Theory]
    [MemberData(nameof(Faults))]
    public async Task A_failed_task_is_reported_with_its_code(string what, WorkFault expected)
    {
        var input = what switch
        {
            nameof(ProbeKernel.Trap) => ProbeKernel.Trap,
            nameof(ProbeKernel.Refuse) => ProbeKernel.Refuse,
            nameof(ProbeKernel.TooMuch) => ProbeKernel.TooMuch,
            _ => ProbeKernel.Forever,
        };
        await using var coordinator = await FakeCoordinator.StartAsync();
        await using var helper = new Helper(coordinator);
        await coordinator.WelcomeAsync();
        await coordinator.WaitForFreeSlotsAsync(1);
        await coordinator.AssignAsync(7, input, fuel: 100_000);
        var failure = await coordinator.ExpectAsync<WorkFailure>(Kind.WorkFailure);
        Assert.Equal((7UL, expected), (failure.Lease, failure.Code));
        Assert.True(failure.Fuel > 0);
        Assert.NotEmpty(failure.Text);
        await coordinator.WaitForFreeSlotsAsync(1);
    }

    [Fact]
    public async Task A_kernel_that_is_unavailable_or_has_the_wrong_hash_is_reported_as_missing()
    {
        await using var coordinator = await FakeCoordinator.StartAsync();
        coordinator.Kernels[ProbeKernel.Hash.ToString()] = [.. ProbeKernel.Module, 0];
        await using var helper = new Helper(coordinator);
        await coordinator.WelcomeAsync();
        await coordinator.WaitForFreeSlotsAsync(1);
        await coordinator.AssignAsync(1, ProbeKernel.Sum());
        var failure = await coordinator.ExpectAsync<WorkFailure>(Kind.WorkFailure);
        Assert.Equal(WorkFault.Missing, failure.Code);
        Assert.Contains("does not match the hash", failure.Text, StringComparison.Ordinal);
        coordinator.Kernels.Clear();
        await coordinator.WaitForFreeSlotsAsync(1);
        await coordinator.AssignAsync(2, ProbeKernel.Sum());
        Assert.Contains(
            "404",
            (await coordinator.ExpectAsync<WorkFailure>(Kind.WorkFailure)).Text,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task A_shared_block_is_cached_and_reported_as_held()
    {
        await using var coordinator = await FakeCoordinator.StartAsync();
        await using var helper = new Helper(coordinator);
        await coordinator.WelcomeAsync();
        await coordinator.WaitForFreeSlotsAsync(1);
        byte[] block = [0, 10, 20];
        var hash = SHA256.HashData(block);
        var assign = new WorkAssign
        {
            Lease = 1,
            Kernel = ProbeKernel.Hash.ToArray(),
            Shared = hash,
            SharedBytes = block,
            Input = (byte[])[5],
            RunMs = 60_000,
            Fuel = 100_000,
            OutputMax = 64,
        };
        await coordinator.SendAsync(Kind.WorkAssign, assign);
        Assert.Equal(
            BitConverter.GetBytes(35u),
            (await coordinator.ExpectAsync<WorkResult>(Kind.WorkResult)).Output.ToArray()
        );
        // The slot is offered again either before or after the result.
        await coordinator.WaitForFreeSlotsAsync(2);
        Assert.Equal([.. ProbeKernel.Hash.ToArray(), .. hash], coordinator.LastPark!.Held.ToArray());
        await coordinator.SendAsync(Kind.WorkAssign, assign with { Lease = 2, SharedBytes = default });
        Assert.Equal(2UL, (await coordinator.ExpectAsync<WorkResult>(Kind.WorkResult)).Lease);
        Assert.Equal(1, coordinator.KernelRequests);
        await coordinator.WaitForFreeSlotsAsync(1);
        await coordinator.SendAsync(
            Kind.WorkAssign,
            assign with
            {
                Lease = 3,
                Shared = new byte[32],
                SharedBytes = block,
            }
        );
        Assert.Equal(WorkFault.Missing, (await coordinator.ExpectAsync<WorkFailure>(Kind.WorkFailure)).Code);
    }

    [Fact]
    public async Task A_cancelled_task_is_not_answered()
    {
        await using var coordinator = await FakeCoordinator.StartAsync();
        await using var helper = new Helper(coordinator);
        await coordinator.WelcomeAsync();
        await coordinator.WaitForFreeSlotsAsync(1);
        await coordinator.AssignAsync(1, ProbeKernel.Loop(20_000_000));
        await coordinator.SendAsync(Kind.WorkCancel, new WorkCancel { Lease = 1 });
        await coordinator.WaitForFreeSlotsAsync(1);
        await coordinator.AssignAsync(2, ProbeKernel.Sum());
        // The first answer is for the second task.
        Assert.Equal(2UL, (await coordinator.ExpectAsync<WorkResult>(Kind.WorkResult)).Lease);
        Assert.Equal(1, (await helper.View.UntilAsync(status => status.Done == 1)).Cancelled);
    }

    [Fact]
    public async Task Tasks_beyond_the_offered_slots_are_declined()
    {
        await using var coordinator = await FakeCoordinator.StartAsync();
        await using var helper = new Helper(coordinator);
        await coordinator.WelcomeAsync();
        await coordinator.WaitForFreeSlotsAsync(1);
        await coordinator.AssignAsync(1, ProbeKernel.Forever, runMs: 3_000, fuel: long.MaxValue);
        await coordinator.AssignAsync(2, ProbeKernel.Sum());
        Assert.Equal((2UL, WorkFault.Declined), await FailureAsync(coordinator));
    }

    [Fact]
    public async Task Workers_that_never_rest_queue_their_next_task()
    {
        await using var coordinator = await FakeCoordinator.StartAsync();
        await using var helper = new Helper(coordinator, share: 1);
        await coordinator.WelcomeAsync();
        await coordinator.WaitForFreeSlotsAsync(2);
        await coordinator.AssignAsync(1, ProbeKernel.Forever, runMs: 600, fuel: long.MaxValue);
        await coordinator.AssignAsync(2, ProbeKernel.Sum(4), runMs: 10_000);
        // One task runs and one waits. There is no slot for a third.
        await coordinator.AssignAsync(3, ProbeKernel.Sum());
        Assert.Equal((3UL, WorkFault.Declined), await FailureAsync(coordinator));
        Assert.Equal((1UL, WorkFault.TooLate), await FailureAsync(coordinator));
        var result = await coordinator.ExpectAsync<WorkResult>(Kind.WorkResult);
        Assert.Equal((2UL, 4u), (result.Lease, BitConverter.ToUInt32(result.Output.Span)));
    }

    [Fact]
    public async Task A_queued_task_can_be_cancelled_or_time_out()
    {
        await using var coordinator = await FakeCoordinator.StartAsync();
        await using var helper = new Helper(coordinator, cores: 2, share: 1);
        await coordinator.WelcomeAsync();
        await coordinator.WaitForFreeSlotsAsync(4);
        await coordinator.AssignAsync(1, ProbeKernel.Forever, runMs: 2_000, fuel: long.MaxValue);
        await coordinator.AssignAsync(2, ProbeKernel.Forever, runMs: 2_000, fuel: long.MaxValue);
        await coordinator.AssignAsync(3, ProbeKernel.Sum(), runMs: 100);
        await coordinator.AssignAsync(4, ProbeKernel.Sum(), runMs: 10_000);
        await coordinator.SendAsync(Kind.WorkCancel, new WorkCancel { Lease = 4 });
        Assert.Equal((3UL, WorkFault.TooLate), await FailureAsync(coordinator));
        Assert.Equal(
            [(1UL, WorkFault.TooLate), (2UL, WorkFault.TooLate)],
            new[] { await FailureAsync(coordinator), await FailureAsync(coordinator) }.Order()
        );
        var shown = await helper.View.UntilAsync(status => status is { Failed: 3, BusyWorkers: 0 });
        Assert.Equal((0L, 1L), (shown.Done, shown.Cancelled));
    }

    private static async Task<(ulong Lease, WorkFault Code)> FailureAsync(FakeCoordinator coordinator)
    {
        var failure = await coordinator.ExpectAsync<WorkFailure>(Kind.WorkFailure);
        return (failure.Lease, failure.Code);
    }

    [Fact]
    [Trait("Suite", "Full")]
    public async Task It_reconnects_after_a_dropped_connection_and_after_a_server_outage()
    {
        await using var coordinator = await FakeCoordinator.StartAsync();
        coordinator.IsUnavailable = true;
        await using var helper = new Helper(coordinator);
        Assert.Contains(
            "503",
            (await helper.View.UntilAsync(status => status.State == LendState.Away)).Why,
            StringComparison.Ordinal
        );
        coordinator.IsUnavailable = false;
        await coordinator.WelcomeAsync();
        await coordinator.WaitForFreeSlotsAsync(1);
        await coordinator.AssignAsync(1, ProbeKernel.Forever, runMs: 600, fuel: long.MaxValue);
        await helper.View.UntilAsync(status => status.BusyWorkers == 1);
        coordinator.Cut();
        Assert.Equal(LendState.Away, (await helper.View.UntilAsync(status => status.State == LendState.Away)).State);
        await coordinator.WelcomeAsync();
        await coordinator.WaitForFreeSlotsAsync(1);
        await coordinator.AssignAsync(2, ProbeKernel.Sum());
        Assert.Equal(2UL, (await coordinator.ExpectAsync<WorkResult>(Kind.WorkResult)).Lease);
    }

    [Fact]
    public async Task A_refusal_is_shown_with_its_reason_and_a_permanent_one_stops_the_helper()
    {
        await using var coordinator = await FakeCoordinator.StartAsync();
        await using var banned = new Helper(coordinator);
        await coordinator.RefuseAsync(RefusalCode.Forbidden, "banned for 59 min");
        Assert.Contains(
            "banned for 59 min",
            (await banned.View.UntilAsync(status => status.State == LendState.Refused)).Why,
            StringComparison.Ordinal
        );

        await using var other = new Helper(coordinator);
        await coordinator.RefuseAsync(RefusalCode.VersionMismatch, "this is protocol 2");
        var error = await Assert.ThrowsAsync<EgregoreEnvironmentException>(() =>
            other.Running.WaitAsync(FakeCoordinator.WaitTimeout)
        );
        Assert.Contains("this is protocol 2", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_malformed_message_only_closes_the_connection()
    {
        await using var coordinator = await FakeCoordinator.StartAsync();
        await using var helper = new Helper(coordinator);
        await coordinator.WelcomeAsync();
        await coordinator.SendRawAsync(new byte[] { 1, 2, 3, 4, 5, 6, 7, 8, 9 });
        Assert.Contains(
            "cannot read",
            (await helper.View.UntilAsync(status => status.State == LendState.Away)).Why,
            StringComparison.Ordinal
        );
        await coordinator.WelcomeAsync();
        await coordinator.WaitForFreeSlotsAsync(1);
    }

    [Fact]
    public async Task On_exit_it_withdraws_its_slots_finishes_running_tasks_and_closes_the_socket()
    {
        await using var coordinator = await FakeCoordinator.StartAsync();
        await using var helper = new Helper(coordinator, cores: 2);
        await coordinator.WelcomeAsync();
        await coordinator.WaitForFreeSlotsAsync(2);
        await coordinator.AssignAsync(1, ProbeKernel.Sum());
        await coordinator.ExpectAsync<WorkResult>(Kind.WorkResult);
        await coordinator.WaitForFreeSlotsAsync(2);
        await helper.View.UntilAsync(status => status is { Done: 1, BusyWorkers: 0 });
        await coordinator.AssignAsync(2, ProbeKernel.Forever, runMs: 60_000, fuel: long.MaxValue);
        await helper.View.UntilAsync(status => status is { Done: 1, BusyWorkers: 1 });
        await helper.StopAsync();
        Assert.True((await coordinator.ExpectAsync<WorkPark>(Kind.WorkPark)).Paused);
        var failure = await coordinator.ExpectAsync<WorkFailure>(Kind.WorkFailure);
        Assert.Equal((2UL, WorkFault.Declined), (failure.Lease, failure.Code));
        await coordinator.ClosedAsync();
    }

    [Fact]
    public async Task A_ban_pauses_it_and_says_why()
    {
        await using var coordinator = await FakeCoordinator.StartAsync();
        await using var helper = new Helper(coordinator);
        await coordinator.WelcomeAsync();
        await coordinator.WaitForFreeSlotsAsync(1);
        await coordinator.SendAsync(
            Kind.WorkStanding,
            new WorkStanding { BannedMs = 3_600_000, Reason = "wrong: an invariant is broken" }
        );
        var paused = await helper.View.UntilAsync(status => status.State == LendState.Paused);
        Assert.Contains("wrong: an invariant is broken", paused.Why, StringComparison.Ordinal);
        Assert.True((await coordinator.ExpectAsync<WorkPark>(Kind.WorkPark)).Paused);
        await coordinator.SendAsync(Kind.WorkStanding, new WorkStanding());
        await coordinator.WaitForFreeSlotsAsync(1);
    }

    [Fact]
    public async Task On_battery_it_pauses_and_declines_tasks_and_on_mains_power_it_resumes()
    {
        var power = Directory.CreateTempSubdirectory("lend-power");
        try
        {
            var battery = Directory.CreateDirectory(Path.Combine(power.FullName, "BAT0")).FullName;
            File.WriteAllText(Path.Combine(battery, "type"), "Battery\n");
            File.WriteAllText(Path.Combine(battery, "capacity"), "57\n");
            File.WriteAllText(Path.Combine(battery, "status"), "Charging\n");
            await using var coordinator = await FakeCoordinator.StartAsync();
            await using var helper = new Helper(
                coordinator,
                idle: new IdleDetection("/none", power.FullName, 1, onBattery: false)
            );
            await coordinator.WelcomeAsync();
            await coordinator.WaitForFreeSlotsAsync(1);
            File.WriteAllText(Path.Combine(battery, "status"), "Discharging\n");
            Assert.Contains(
                "57 %",
                (await helper.View.UntilAsync(status => status.State == LendState.Paused)).Why,
                StringComparison.Ordinal
            );
            Assert.True((await coordinator.ExpectAsync<WorkPark>(Kind.WorkPark)).Paused);
            await coordinator.AssignAsync(3, ProbeKernel.Sum());
            Assert.Equal(WorkFault.Declined, (await coordinator.ExpectAsync<WorkFailure>(Kind.WorkFailure)).Code);
            File.WriteAllText(Path.Combine(battery, "status"), "Full\n");
            await coordinator.WaitForFreeSlotsAsync(1);
        }
        finally
        {
            power.Delete(recursive: true);
        }
    }
}
