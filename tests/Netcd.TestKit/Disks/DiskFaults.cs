using System.Globalization;
using Netcd.TestKit.Processes;

namespace Netcd.TestKit.Disks;

/// <summary>Delays or fails some system calls of a member, by one rule at a time. The rule outlasts restarts.</summary>
public sealed class DiskFaults
{
    private const int InputOutputError = 5;

    private readonly string _ruleFile;
    private readonly DiskCalls _intercepted;
    private readonly TimeSpan _usualSyncDelay;

    internal DiskFaults(string ruleFile, DiskCalls intercepted, TimeSpan usualSyncDelay)
    {
        (_ruleFile, _intercepted, _usualSyncDelay) = (ruleFile, intercepted, usualSyncDelay);
        Heal();
    }

    internal string[] Launcher =>
    [
        Installed.Find("python3"), "-IS", ServerProgram.InRepository("tests/Netcd.TestKit/Disks/disk_faults.py"), $"{_intercepted:D}",
        _ruleFile,
    ];

    /// <summary>Lets each call begin later, on all files or on those whose path ends so.</summary>
    public void Delay(TimeSpan delay, DiskCalls calls = DiskCalls.Syncs, string file = "") => SetRule(calls, delay, error: 0, file);

    /// <summary>Gives each call an I/O error.</summary>
    public void Fail(DiskCalls calls, string file = "") => SetRule(calls, TimeSpan.Zero, InputOutputError, file);

    /// <summary>Ends the fault, also for the calls that wait. Syncs have their usual delay again.</summary>
    public void Heal() => Delay(_usualSyncDelay, _intercepted & DiskCalls.Syncs);

    private void SetRule(DiskCalls calls, TimeSpan delay, int error, string file)
    {
        Assert.True(_intercepted.HasFlag(calls), $"Start the cluster with FaultyCalls = {calls}.");
        var rule = string.Create(CultureInfo.InvariantCulture, $"{calls:D} {delay.TotalSeconds} {error} {file}");
        File.WriteAllText($"{_ruleFile}.new", rule);
        File.Move($"{_ruleFile}.new", _ruleFile, overwrite: true);
    }
}
