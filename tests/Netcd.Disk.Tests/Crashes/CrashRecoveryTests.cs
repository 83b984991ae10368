using Netcd.Disk.Files;
using Netcd.Raft;
using Netcd.TestKit;
using Netcd.TestKit.Files;

namespace Netcd.Disk.Tests.Crashes;

/// <summary>Injects an I/O error or a power failure at every disk operation, and checks that nothing acknowledged is lost.</summary>
[Trait("Tier", "Integration")]
public class CrashRecoveryTests
{
    private const int TearsPerOperation = 6;

    public static TheoryData<Dialect, bool, DiskError> Faults => new()
    {
        { Dialect.Etcd34, false, DiskError.InputOutput },
        { Dialect.Etcd34, false, DiskError.TooManyOpenFiles },
        { Dialect.Etcd34, true, DiskError.Full },
        { Dialect.Etcd23, false, DiskError.InputOutput },
        { Dialect.Etcd23, false, DiskError.Full },
    };

    [Theory, MemberData(nameof(Faults))]
    public void A_failed_operation_loses_nothing(Dialect dialect, bool servesV3, DiskError error)
    {
        var operations = CountOperations(dialect, servesV3);
        for (var operation = 1; operation <= operations; operation++)
        {
            foreach (var kind in Enum.GetValues<CrashKind>())
            {
                RunAndCheck(dialect, servesV3, operation, error, keepFailing: false, kind, seed: 1);
            }
        }
    }

    [Theory]
    [InlineData(Dialect.Etcd23, false)]
    [InlineData(Dialect.Etcd34, false)]
    [InlineData(Dialect.Etcd34, true)]
    public void A_power_failure_with_torn_writes_at_any_operation_loses_nothing(Dialect dialect, bool servesV3)
    {
        var operations = CountOperations(dialect, servesV3);
        for (var operation = 1; operation <= operations + 1; operation++)
        {
            foreach (var seed in LongRun.Variants<int>(operation, [.. Enumerable.Range(0, TearsPerOperation)]))
            {
                RunAndCheck(dialect, servesV3, operation, DiskError.InputOutput, keepFailing: true, CrashKind.TearSectors, (ulong)seed);
            }
        }
    }

    [Theory]
    [InlineData(Dialect.Etcd23, false)]
    [InlineData(Dialect.Etcd34, false)]
    [InlineData(Dialect.Etcd34, true)]
    public void A_recovery_that_fails_at_any_operation_can_be_retried(Dialect dialect, bool servesV3)
    {
        for (ulong seed = 0; seed < TearsPerOperation; seed++)
        {
            var workload = new DiskWorkload(dialect, servesV3);
            var disk = new MemoryFileSystem();
            disk.FailAt(CountOperations(dialect, servesV3) / 2, DiskError.InputOutput, keepFailing: true);
            Assert.ThrowsAny<IOException>(() => workload.Run(disk));
            for (var operation = 1; ; operation++)
            {
                disk = disk.Crash(CrashKind.TearSectors, seed);
                disk.FailAt(operation, DiskError.Full, keepFailing: false);
                try
                {
                    workload.Check(disk);
                }
                catch (Exception failure) when (failure is DiskFailedException or DataDirectoryException)
                {
                    continue;
                }

                break;
            }
        }
    }

    private static int CountOperations(Dialect dialect, bool servesV3)
    {
        var disk = new MemoryFileSystem();
        var workload = new DiskWorkload(dialect, servesV3);
        workload.Run(disk);
        workload.Check(disk.Crash(CrashKind.LoseUnsynced, seed: 0));
        return disk.Operations;
    }

    private static void RunAndCheck(
        Dialect dialect, bool servesV3, int operation, DiskError error, bool keepFailing, CrashKind kind, ulong seed)
    {
        var workload = new DiskWorkload(dialect, servesV3);
        var disk = new MemoryFileSystem();
        disk.FailAt(operation, error, keepFailing);
        try
        {
            workload.Run(disk);
        }
        catch (Exception failure) when (failure is DiskFailedException or DataDirectoryException)
        {
            // The member stopped with an error. Its restart follows.
        }

        try
        {
            var next = disk.Crash(kind, seed);
            workload.Check(next);
            workload.Check(next.Crash(CrashKind.LoseUnsynced, seed)); // A start must make what it recovered durable.
        }
        catch (Exception failure)
        {
            throw new InvalidOperationException($"{error} at {disk.FailedOperation}, then {kind} with seed {seed}", failure);
        }
    }
}
